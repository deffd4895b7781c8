package kube

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
)

// Draft is an object as it should be. It is kept as text, and decoded only where a live object may
// differ from it.
type Draft struct {
	text   []byte
	decode func() (*request, error)
}

// request is sent to the API server: a copy of a draft, completed by what holds for this one write.
// The answer is read into it.
type request struct {
	desired  runtime.ApplyConfiguration
	only     func(version string, id types.UID) // lets it be applied to this object only
	annotate func(key, value string)
}

// Configuration is an apply configuration of any kind.
type Configuration[E, T any] interface {
	*E
	runtime.ApplyConfiguration
	WithResourceVersion(version string) T
	WithUID(id types.UID) T
	WithAnnotations(annotations map[string]string) T
}

// DraftOf makes a draft of a configuration, which stays as it is.
func DraftOf[E any, T Configuration[E, T]](of T) (*Draft, error) {
	text, err := json.Marshal(of)
	if err != nil {
		return nil, fmt.Errorf("encode %T: %w", of, err)
	}
	return &Draft{text, func() (*request, error) { return requestOf[E, T](text) }}, nil
}

func requestOf[E any, T Configuration[E, T]](text []byte) (*request, error) {
	desired := T(new(E))
	if err := json.Unmarshal(text, desired); err != nil {
		return nil, fmt.Errorf("decode %T: %w", desired, err)
	}
	return &request{
		desired: desired,
		only: func(version string, id types.UID) {
			if desired.WithResourceVersion(version); id != "" {
				desired.WithUID(id)
			}
		},
		annotate: func(key, value string) { desired.WithAnnotations(map[string]string{key: value}) },
	}, nil
}

// AppliedAnnotation keeps on every object that is applied a hash of what was wanted of
// it. A field that differs although it is still owned as it was applied, while the same
// is wanted, was changed inside the operator's own request: by an admission policy. To
// write it again would change nothing, in every pass. A person who edits a field takes
// its ownership away; a person who deletes the annotation has everything written once
// more.
const AppliedAnnotation = "zkensemble.dev/applied-hash"

// mark has an object carry the hash of what is wanted of it. A field that is immutable in
// a StatefulSet is taken from the live one, so it is no part of the hash.
func (r *request) mark() (string, error) {
	r.annotate(AppliedAnnotation, "")
	text, err := json.Marshal(r.desired)
	if err != nil {
		return "", fmt.Errorf("encode %T: %w", r.desired, err)
	}
	content := map[string]any{}
	if err := json.Unmarshal(text, &content); err != nil {
		return "", fmt.Errorf("decode %T: %w", r.desired, err)
	}
	if spec, ok := content["spec"].(map[string]any); ok {
		delete(spec, "volumeClaimTemplates")
	}
	if text, err = json.Marshal(content); err != nil {
		return "", fmt.Errorf("encode %T: %w", r.desired, err)
	}
	hash := hashOf(text)
	r.annotate(AppliedAnnotation, hash)
	return hash, nil
}

// hashOf tells one text from the next in ten hexadecimal digits.
func hashOf(text []byte) string {
	sum := sha256.Sum256(text)
	return hex.EncodeToString(sum[:])[:10]
}
