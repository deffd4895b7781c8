package backupspec

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/zkensemble/zookeeper-operator/zkconfig/catalogue"
)

var (
	// credential matches a login in a URL, or a private key.
	credential  = regexp.MustCompile(`://[^/\s@]+@|PRIVATE KEY-----|AGE-SECRET-KEY-`)
	assignedKey = regexp.MustCompile(`[\w.-]+["']?\s*[=:]`)
)

func containsCredential(text string) bool {
	return credential.MatchString(text) || slices.ContainsFunc(assignedKey.FindAllString(text, -1), catalogue.NamesSecret)
}

// omitCredentials removes what looks like a credential from the free-form fields.
func (r *Record) omitCredentials() {
	maps.DeleteFunc(r.Spec.Config, func(key, value string) bool {
		return r.omitIf(catalogue.IsSecret(key) || containsCredential(value), "config", key)
	})
	r.Spec.JVM.Flags = slices.DeleteFunc(r.Spec.JVM.Flags, func(flag string) bool {
		name, _, _ := strings.Cut(flag, "=")
		name, _, _ = strings.Cut(name, ":")
		return r.omitIf(containsCredential(flag), "jvm.flags", name)
	})
	r.omitFromPod("pod", &r.Spec.Pod.Env, r.Spec.Pod.Annotations)
	if b := r.Spec.Backup; b != nil && b.Pod != nil {
		r.omitFromPod("backup.pod", &b.Pod.Env, b.Pod.Annotations)
	}
	slices.Sort(r.Omitted)
}

func (r *Record) omitFromPod(field string, env *[]corev1.EnvVar, annotations map[string]string) {
	*env = slices.DeleteFunc(*env, func(v corev1.EnvVar) bool {
		named := catalogue.NamesSecret(v.Name) || strings.HasSuffix(v.Name, "_KEY")
		return r.omitIf(v.Value != "" && (named || containsCredential(v.Value)), field+".env", v.Name)
	})
	maps.DeleteFunc(annotations, func(key, value string) bool { return r.omitIf(containsCredential(value), field+".annotations", key) })
}

func (r *Record) omitIf(omit bool, field, key string) bool {
	if omit {
		r.Omitted = append(r.Omitted, "spec."+field+"["+key+"]")
	}
	return omit
}
