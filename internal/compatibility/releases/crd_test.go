package releases

import (
	"encoding/json"
	"fmt"
	"math"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"sigs.k8s.io/yaml"
)

type (
	definition = apiextensionsv1.CustomResourceDefinition
	schema     = apiextensionsv1.JSONSchemaProps
)

const crdDir = "charts/zookeeper-operator/files/crds"

// TestCRDs fails when a CRD could reject, prune or default an object differently from the baseline.
func TestCRDs(t *testing.T) {
	t.Parallel()
	current := map[string]definition{}
	for _, path := range glob(t, root, crdDir+"/*.yaml") {
		crd := decode[definition](t, path)
		current[crd.Name] = crd
	}
	paths := glob(t, Baseline().Tree(t, root), filepath.Join(crdDir, "*.yaml"))
	if len(paths) == 0 {
		t.Fatal("the release has no CRD")
	}
	var found findings
	for _, path := range paths {
		old := decode[definition](t, path)
		found.compareCRDs(old, current[old.Name])
	}
	gate(t, "crd", found)
}

type findings []string

func (f *findings) add(path, format string, args ...any) {
	*f = append(*f, path+": "+fmt.Sprintf(format, args...))
}

func (f *findings) compareCRDs(old, now definition) {
	kind := old.Spec.Names.Kind
	if old.Spec.Scope != now.Spec.Scope || kind != now.Spec.Names.Kind {
		f.add(kind, "removed, or its kind or scope changed")
		return
	}
	for _, name := range without(slices.Concat(old.Spec.Names.ShortNames, old.Spec.Names.Categories), slices.Concat(now.Spec.Names.ShortNames, now.Spec.Names.Categories)) {
		f.add(kind, "short name or category %s removed", name)
	}
	for _, was := range old.Spec.Versions {
		i := slices.IndexFunc(now.Spec.Versions, func(v apiextensionsv1.CustomResourceDefinitionVersion) bool { return v.Name == was.Name && v.Served })
		if i < 0 {
			f.add(kind, "version %s is not served", was.Name)
			continue
		}
		is := now.Spec.Versions[i]
		if was.Subresources != nil && !reflect.DeepEqual(was.Subresources, is.Subresources) {
			f.add(kind, "subresources changed")
		}
		f.compare(kind, was.Schema.OpenAPIV3Schema, is.Schema.OpenAPIV3Schema)
	}
}

func (f *findings) compare(path string, old, now *schema) {
	if old == nil {
		return
	}
	if now == nil {
		f.add(path, "removed")
		return
	}
	f.compareConstraints(path, old, now)
	for name, was := range old.Properties {
		if is, ok := now.Properties[name]; ok {
			f.compare(path+"."+name, &was, &is)
		} else {
			f.add(path+"."+name, "removed")
		}
	}
	if old.Items != nil && now.Items != nil {
		f.compare(path+"[]", old.Items.Schema, now.Items.Schema)
	}
	if old.AdditionalProperties != nil {
		var values *schema
		if now.AdditionalProperties != nil {
			values = now.AdditionalProperties.Schema
		}
		f.compare(path+"{}", old.AdditionalProperties.Schema, values)
	}
}

func (f *findings) compareConstraints(path string, old, now *schema) {
	for _, name := range without(now.Required, old.Required) {
		f.add(path+"."+name, "now required")
	}
	if len(now.Enum) > 0 && len(old.Enum) == 0 {
		f.add(path, "enum added")
	}
	for _, value := range old.Enum {
		if len(now.Enum) > 0 && !slices.ContainsFunc(now.Enum, func(v apiextensionsv1.JSON) bool { return text(v) == text(value) }) {
			f.add(path, "enum value %s removed", text(value))
		}
	}
	for _, rule := range now.XValidations {
		known := slices.ContainsFunc(old.XValidations, func(r apiextensionsv1.ValidationRule) bool { return r.Rule == rule.Rule })
		if !known && !needsNewField(rule.Rule, old, now) {
			f.add(path, "new rule %s", strings.Join(strings.Fields(rule.Rule), " "))
		}
	}
	was, is := keywords(old), keywords(now)
	for keyword := range is {
		if _, ok := was[keyword]; !ok {
			was[keyword] = nil
		}
	}
	for keyword, before := range was {
		if after := is[keyword]; string(before) != string(after) && !loosens(keyword, before, after) {
			f.add(path, "%s changed from %s to %s", keyword, text(before), text(after))
		}
	}
}

var guard = regexp.MustCompile(`^!has\(self\.(\w+)\) \|\| `)

// needsNewField reports whether a rule has the form "!has(self.x) || ..." for a new field x
// without a default. Every object of the release passes such a rule.
func needsNewField(rule string, old, now *schema) bool {
	match := guard.FindStringSubmatch(rule)
	if match == nil || strings.Contains(rule, " ? ") { // a conditional binds more weakly than ||
		return false
	}
	_, existed := old.Properties[match[1]]
	return !existed && now.Properties[match[1]].Default == nil
}

// keywords returns all keywords of a schema that are not documentation and are not compared
// elsewhere. So a change of a keyword that this gate does not know is a difference.
func keywords(s *schema) map[string]json.RawMessage {
	own := *s
	own.Description, own.Title, own.Example, own.ExternalDocs = "", "", nil, nil
	own.Properties, own.Items, own.AdditionalProperties, own.Required, own.Enum, own.XValidations = nil, nil, nil, nil, nil, nil
	if own.Format == "int32" && own.Maximum == nil { // no release could decode a number outside the format
		own.Maximum = new(float64(math.MaxInt32))
	}
	if own.Format == "int32" && own.Minimum == nil {
		own.Minimum = new(float64(math.MinInt32))
	}
	all := map[string]json.RawMessage{}
	if err := json.Unmarshal([]byte(text(own)), &all); err != nil {
		panic(err)
	}
	return all
}

// loosens reports whether the change of a keyword only accepts more values.
func loosens(keyword string, before, after json.RawMessage) bool {
	upper, lower := strings.HasPrefix(keyword, "max"), strings.HasPrefix(keyword, "min")
	if after == nil {
		return upper || lower || keyword == "pattern"
	}
	var was, is float64
	if json.Unmarshal(before, &was) != nil || json.Unmarshal(after, &is) != nil {
		return false
	}
	return (upper && is > was) || (lower && is < was)
}

func text[T any](value T) string {
	encoded, err := json.Marshal(value)
	if err != nil {
		panic(err)
	}
	return string(encoded)
}

func TestSchemaComparison(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ old, now, want string }{
		{`{properties: {a: {}}}`, `{properties: {a: {description: x}, b: {default: 1, required: [c]}}}`, ""},
		{`{maximum: 5, minLength: 2, pattern: a, enum: [1]}`, `{maximum: 7, enum: [1, 2]}`, ""},
		{`{properties: {a: {}}}`, `{}`, "x.a: removed"},
		{`{items: {type: string}}`, `{items: {type: integer}}`, `x[]: type changed from "string" to "integer"`},
		{`{additionalProperties: {}}`, `{additionalProperties: {maxLength: 3}}`, "x{}: maxLength changed from null to 3"},
		{`{default: 1}`, `{default: 2}`, "x: default changed from 1 to 2"},
		{`{default: 1}`, `{}`, "x: default changed from 1 to null"},
		{`{}`, `{required: [a]}`, "x.a: now required"},
		{`{enum: [1, 2]}`, `{enum: [1]}`, "x: enum value 2 removed"},
		{`{}`, `{enum: [1]}`, "x: enum added"},
		{`{maximum: 5}`, `{maximum: 4}`, "x: maximum changed from 5 to 4"},
		{`{format: int32}`, `{format: int32, minimum: -2147483648, maximum: 4}`, "x: maximum changed from 2147483647 to 4"},
		{`{minimum: 1}`, `{minimum: 2}`, "x: minimum changed from 1 to 2"},
		{`{}`, `{x-kubernetes-validations: [{rule: self > 0}]}`, "x: new rule self > 0"},
		{`{}`, `{properties: {a: {}}, x-kubernetes-validations: [{rule: "!has(self.a) || b"}]}`, ""},
		{`{}`, `{properties: {a: {default: 1}}, x-kubernetes-validations: [{rule: "!has(self.a) || b"}]}`, "x: new rule !has(self.a) || b"},
		{`{properties: {a: {}}}`, `{properties: {a: {}}, x-kubernetes-validations: [{rule: "!has(self.a) || b"}]}`, "x: new rule !has(self.a) || b"},
	} {
		var old, now schema
		if yaml.Unmarshal([]byte(c.old), &old) != nil || yaml.Unmarshal([]byte(c.now), &now) != nil {
			t.Fatalf("invalid case %v", c)
		}
		var found findings
		found.compare("x", &old, &now)
		if diff := cmp.Diff(c.want, strings.Join(found, "\n")); diff != "" {
			t.Errorf("from %s to %s (-want +got):\n%s", c.old, c.now, diff)
		}
	}
}
