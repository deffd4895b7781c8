package convert

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	yamlv3 "go.yaml.in/yaml/v3"
	"k8s.io/apimachinery/pkg/api/resource"
	kjson "sigs.k8s.io/json"
	"sigs.k8s.io/yaml"

	"github.com/zkensemble/zookeeper-operator/internal/kubernetes/manifest"
)

// values is a mapping in Helm values or in another operator's resource. Reading a setting removes it, so that
// whatever remains at the end, known or not, can be named to the user.
//
// A path has keys separated by dots. Use child for a key that contains a dot.
type values struct {
	t      *translation
	prefix string // of the names in notes
	fields map[string]any
}

// parseValues parses YAML as Helm and kubectl do.
func (t *translation) parseValues(text []byte) (values, error) {
	v := values{t: t}
	converted, err := yaml.YAMLToJSON(text)
	switch {
	case err != nil && unquotedTemplate.Match(text):
		return v, errors.New("it is a template: pass its rendered output, or that of helm get values --all")
	case err != nil:
		return v, err
	case converted[0] != '{' && string(converted) != "null":
		return v, errors.New("it is not a mapping: pass the values or the object alone")
	}
	decoder := json.NewDecoder(bytes.NewReader(converted))
	decoder.UseNumber()
	return v, decoder.Decode(&v.fields)
}

func (t *translation) parseObject(object manifest.Object) (values, error) {
	text, err := yamlv3.Marshal(object.Node)
	if err != nil {
		return values{}, err
	}
	v, err := t.parseValues(text)
	if err != nil && bytes.Contains(text, []byte("{? {")) { // how YAML reads {{ }}
		err = errors.New("it is a template: pass its rendered output")
	}
	return v, err
}

// child returns the mapping under a key. It is empty if there is none.
func (v values) child(key string) values {
	fields, _ := v.fields[key].(map[string]any)
	return values{v.t, v.prefix + key + ".", fields}
}

// at returns the mapping at a path.
func (v values) at(path string) values {
	for key := range strings.SplitSeq(path, ".") {
		v = v.child(key)
	}
	return v
}

// locate returns the mapping that holds the last key of a path, and that key.
func (v values) locate(path string) (values, string) {
	if _, literal := v.fields[path]; !literal {
		if i := strings.LastIndex(path, "."); i >= 0 {
			return v.at(path[:i]), path[i+1:]
		}
	}
	return v, path
}

func (v values) name(path string) string { return v.prefix + path }

func (v values) keys() []string { return slices.Sorted(maps.Keys(v.fields)) }

func (v values) peek(path string) any {
	parent, key := v.locate(path)
	return parent.fields[key]
}

// has reports whether a setting is present and not empty.
func (v values) has(path string) bool { return !isEmpty(v.peek(path)) }

// is reports whether a setting is present with a boolean value.
func (v values) is(path string, value bool) bool { return v.peek(path) == value }

// first returns the first of several paths that has a setting, or else the first path.
func (v values) first(paths ...string) string { return paths[max(0, slices.IndexFunc(paths, v.has))] }

// drop removes settings that have no effect in the source.
func (v values) drop(paths ...string) {
	for _, path := range paths {
		parent, key := v.locate(path)
		if parent.has(key) {
			v.t.partlyRead[parent.prefix] = true
		}
		delete(parent.fields, key)
	}
}

// dropIf removes a setting if it has one of the given values.
func (v values) dropIf(path string, defaults ...string) {
	if slices.Contains(defaults, fmt.Sprint(v.peek(path))) {
		v.drop(path)
	}
}

func isEmpty(value any) bool {
	switch value := value.(type) {
	case map[string]any:
		for _, child := range value {
			if !isEmpty(child) {
				return false
			}
		}
		return true
	case []any:
		return len(value) == 0
	default:
		return value == nil || value == ""
	}
}

// path returns the name of the mapping itself.
func (v values) path() string { return strings.TrimSuffix(v.prefix, ".") }

// list returns the items of a list without taking them. An item that is not a mapping has no fields.
func (v values) list(path string) []values {
	list, _ := v.peek(path).([]any)
	found := make([]values, 0, len(list))
	for i, item := range list {
		fields, _ := item.(map[string]any)
		found = append(found, values{v.t, fmt.Sprintf("%s[%d].", v.name(path), i), fields})
	}
	return found
}

// look returns the first of several settings that is present, if it is a string, number or boolean.
func (v values) look(paths ...string) string {
	switch value := v.peek(v.first(paths...)).(type) {
	case string, json.Number, bool:
		return fmt.Sprint(value)
	default:
		return ""
	}
}

// raw takes a string, number or boolean. It leaves other values in place and returns "".
func (v values) raw(path string) string {
	value := v.look(path)
	if value != "" {
		v.drop(path)
	}
	return value
}

// text is like raw, but trims spaces. For a template it adds a note and returns "".
func (v values) text(path string) string {
	value := v.raw(path)
	if v.t.isTemplate(value) {
		v.t.omit(v.name(path), templateNote)
		return ""
	}
	return strings.TrimSpace(value)
}

// isKnown reports whether a setting that must not be guessed is present. A template is a failure.
func (v values) isKnown(path string) bool {
	if v.t.isTemplate(v.look(path)) {
		v.t.fail(v.name(path), templateFailure)
		v.drop(path)
	}
	return v.has(path)
}

// number takes an integer on which the size or the identity of the ensemble depends.
func (v values) number(path string, otherwise int32) int32 {
	if !v.isKnown(path) {
		return otherwise
	}
	n, err := strconv.ParseInt(v.text(path), 10, 32)
	if err != nil {
		v.t.fail(v.name(path), "the value is not an integer")
		return otherwise
	}
	return int32(n)
}

// flag takes a boolean. Guessing one could disable TLS, so any other value is a failure.
func (v values) flag(path string, otherwise bool) bool {
	if !v.isKnown(path) {
		return otherwise
	}
	switch strings.ToLower(v.text(path)) {
	case "true", "yes", "1":
		return true
	case "false", "no", "0":
		return false
	default:
		v.t.fail(v.name(path), "the value is neither true nor false")
		return otherwise
	}
}

// property takes a zoo.cfg property.
func (v values) property(path, key string) {
	if value := strings.TrimSpace(v.raw(path)); value != "" {
		v.t.addProperty(key, setting{value, v.name(path)})
	}
}

// properties takes a mapping of zoo.cfg properties.
func (v values) properties() {
	for _, key := range v.keys() {
		v.property(key, key)
	}
}

// addProperty adds a property of a source that states its members and volumes in other settings.
func (t *translation) addProperty(key string, s setting) {
	switch {
	case strings.HasPrefix(key, serverPrefix) || key == "dynamicConfigFile":
		t.omit(s.origin, "spec.replicas determines the members.")
	case t.isTemplate(s.value) && securityKey.MatchString(key):
		t.fail(s.origin, templateFailure)
	case t.isTemplate(key + s.value):
		t.omit(s.origin, templateNote)
	default:
		t.replaceProperty(key, s)
	}
}

// replaceProperty sets a property, and notes another setting that this overrides.
func (t *translation) replaceProperty(key string, s setting) {
	if earlier := t.properties[key]; earlier.isSet() && earlier.origin != s.origin && earlier.value != s.value {
		t.note(s.origin, "It overrides "+earlier.origin+".")
	}
	t.properties[key] = s
}

// take takes a setting of a Kubernetes type.
func take[T any](v values, path string) (value T, ok bool) {
	if !v.has(path) {
		return value, false
	}
	raw := v.peek(path)
	v.drop(path)
	return decode[T](v.t, v.name(path), raw)
}

// decode converts a value to a Kubernetes type, and notes the parts that do not fit.
func decode[T any](t *translation, name string, raw any) (value T, ok bool) {
	text, err := json.Marshal(raw)
	if t.isTemplate(fmt.Sprint(raw)) {
		t.omit(name, templateNote)
		return value, false
	}
	var unknown []error
	if err == nil {
		unknown, err = kjson.UnmarshalStrict(text, &value)
	}
	if errors.Is(err, resource.ErrFormatWrong) || errors.Is(err, resource.ErrSuffix) {
		t.omit(name, "A quantity is malformed. Write it like 20Gi, 512Mi or 250m.")
		return value, false
	}
	if err != nil {
		t.omit(name, "The value is malformed: "+strings.TrimPrefix(err.Error(), "json: ")+".")
		return value, false
	}
	for _, field := range unknown {
		t.differ(name, "A part is not carried over: "+field.Error()+".")
		if part, hasPath := errors.AsType[kjson.FieldError](field); hasPath {
			t.notes[len(t.notes)-1].Part = part.FieldPath()
		}
	}
	return value, true
}

// carry takes a setting and applies it to the spec.
func carry[T any](v values, path string, change func(*spec, T)) {
	if value, ok := take[T](v, path); ok {
		v.t.set(v.name(path), func(s *spec) { change(s, value) })
	}
}

// items takes a list, and calls do for each item with its name.
func items[T any](v values, path string, do func(name string, item T)) {
	list, isList := v.peek(path).([]any)
	if !isList {
		take[[]T](v, path) // notes what it is instead
		return
	}
	v.drop(path)
	for i, raw := range list {
		name := fmt.Sprintf("%s[%d]", v.name(path), i)
		if item, ok := decode[T](v.t, name, raw); ok {
			do(name, item)
		}
	}
}

// carryItems appends each item of a list to a list of the spec.
func carryItems[T any](v values, path string, list func(*spec) *[]T) {
	items(v, path, func(name string, item T) {
		v.t.set(name, func(s *spec) { *list(s) = append(*list(s), item) })
	})
}

// carryMap adds each entry of a mapping, such as labels, to a map of the spec.
func carryMap(v values, path string, target func(*spec) *map[string]string) {
	entries := v.at(path)
	for _, key := range entries.keys() {
		if value := entries.raw(key); v.t.isTemplate(key) || v.t.isTemplate(value) {
			v.t.omit(entries.name(key), templateNote)
		} else if !entries.has(key) {
			value = v.t.scrapeValue(entries.name(key), key, value)
			v.t.set(entries.name(key), func(s *spec) { put(target(s), key, value) })
		}
	}
}

// omitRest notes every remaining setting, with the first reason that matches its path. It returns the settings
// that have no reason.
func (v values) omitRest(reasons []reason) (unknown []string) {
	var visit func(path string, value any)
	visit = func(path string, value any) {
		i := slices.IndexFunc(reasons, func(r reason) bool { return r.pattern.MatchString(path) })
		switch fields, isMapping := value.(map[string]any); {
		case isEmpty(value):
		case i >= 0 && !v.t.partlyRead[v.name(path)+"."]:
			v.t.omit(v.name(path), reasons[i].text)
		case isMapping:
			for _, key := range slices.Sorted(maps.Keys(fields)) {
				visit(path+"."+key, fields[key])
			}
		case v.t.isTemplate(v.look(path)):
			v.t.omit(v.name(path), templateNote)
		default:
			v.t.omit(v.name(path), "The setting is not recognized. Look for an equivalent with kubectl zk explain spec.")
			unknown = append(unknown, v.name(path))
		}
	}
	for _, key := range v.keys() {
		visit(key, v.fields[key])
	}
	return unknown
}
