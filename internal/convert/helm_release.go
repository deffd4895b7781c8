package convert

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/zkensemble/zookeeper-operator/internal/input"
	"github.com/zkensemble/zookeeper-operator/internal/manifest"
)

// readReleases converts the Helm release of ZooKeeper among those that objects declare. found is false if they
// declare no release.
func (t *translation) readReleases(file input.File, objects []manifest.Object) (found bool, err error) {
	var all []*release
	for _, object := range objects {
		read := releaseReaders[object.Kind+"."+object.Group()]
		if read == nil {
			continue
		}
		v, err := t.parseObject(object)
		if err != nil {
			return true, fmt.Errorf("%s: %w", file.Name, err)
		}
		all = append(all, read(v, objects)...)
	}
	if len(all) == 0 {
		return false, nil
	}
	if likely := slices.DeleteFunc(slices.Clone(all), func(r *release) bool { return !r.runsZooKeeper() }); len(likely) > 0 {
		all = likely
	}
	r, err := choose(t, file.Name, all, func(r *release) string { return r.label })
	if err != nil {
		return true, err
	}
	r.label = fmt.Sprintf("%s: the release %q", file.Name, r.label)
	t.note("release", "Only its values in this file are converted, without patches, overlays or post-renderers.")
	return true, r.read()
}

func (r *release) runsZooKeeper() bool {
	var found subcharts
	found.search(chart{values: r.values}, "", false)
	return r.namesZooKeeper() || len(found.enabled) > 0
}

// releaseReaders has a reader for each kind and API group. Its second argument has all objects of the file.
var releaseReaders = map[string]func(values, []manifest.Object) []*release{
	"HelmRelease.helm.toolkit.fluxcd.io":    fluxRelease,
	"HelmRelease.helm.fluxcd.io":            fluxRelease,
	"HelmRelease.flux.weave.works":          fluxRelease,
	"Application.argoproj.io":               argoReleases,
	"ApplicationSet.argoproj.io":            argoSetReleases,
	"HelmChart.helm.cattle.io":              k3sRelease,
	"Release.helm.crossplane.io":            crossplaneRelease,
	"Kustomization.kustomize.config.k8s.io": toolReleases,
	"Kustomization.":                        toolReleases,
	".":                                     toolReleases,
}

func (t *translation) newRelease(name, namespace, chartName, repository string) *release {
	return &release{
		values: values{t: t, fields: map[string]any{}},
		label:  cmp.Or(name, chartName), releaseName: name, namespace: namespace, chart: cmp.Or(chartName, name, "."), repository: repository,
	}
}

func fluxRelease(v values, objects []manifest.Object) []*release {
	s, name, namespace := v.child("spec"), v.look("metadata.name"), v.look("metadata.namespace")
	r := v.t.newRelease(name, cmp.Or(s.look("targetNamespace"), namespace),
		s.look("chart.spec.chart", "chart.name", "chart.path", "chartRef.name"), s.look("chart.spec.sourceRef.name", "chart.repository"))
	r.releaseName = cmp.Or(s.look("releaseName"), strings.TrimPrefix(s.look("targetNamespace")+"-"+name, "-"))
	r.storage = cmp.Or(s.look("storageNamespace"), namespace)
	if !strings.Contains(v.look("apiVersion"), "toolkit") { // Flux 1 has other defaults
		r.releaseName, r.storage = s.look("releaseName"), ""
	}
	for _, from := range s.list("valuesFrom") {
		text := ""
		for _, o := range objects {
			if o.Kind == "ConfigMap" && o.Kind == from.look("kind") && o.Name == from.look("name") && o.Namespace == namespace {
				text = manifest.Scalar(o.Node, "data", cmp.Or(from.look("valuesKey"), "values.yaml"))
			}
		}
		if text == "" || from.has("targetPath") {
			r.unread = append(r.unread, from.path())
		} else {
			r.mergeText(from.path(), text)
		}
	}
	r.merge(s, "values")
	r.cannotRead(s, "chart.spec.valuesFiles", "chart.spec.valuesFile", "valueFileSecrets")
	return []*release{r}
}

func argoReleases(v values, _ []manifest.Object) (found []*release) {
	sources := v.list("spec.sources")
	if len(sources) == 0 {
		sources = []values{v.at("spec.source")}
	}
	for _, source := range sources {
		if !source.has("chart") && !source.has("helm") {
			continue
		}
		helm := source.child("helm")
		r := v.t.newRelease(cmp.Or(helm.look("releaseName"), v.look("metadata.name")), v.look("spec.destination.namespace"),
			cmp.Or(strings.Trim(source.look("chart", "path"), "./"), source.look("repoURL")), source.look("repoURL"))
		r.rendered = true
		r.merge(helm, helm.first("valuesObject", "values")) // Argo CD does not merge the two
		r.setAll(helm.list("parameters"))
		if !source.has("chart") || fmt.Sprint(helm.peek("valueFiles")) != "[values.yaml]" { // the defaults of a packaged chart
			r.cannotRead(helm, "valueFiles")
		}
		r.cannotRead(helm, "fileParameters")
		found = append(found, r)
	}
	return found
}

// argoSetReleases returns nothing if the generated Applications can have other values than the template.
func argoSetReleases(v values, objects []manifest.Object) []*release {
	found := argoReleases(v.at("spec.template"), objects)
	varies := func(r *release) bool { return v.t.isTemplate(fmt.Sprint(r.chart, r.fields)) || len(r.unread) > 0 }
	if v.has("spec.templatePatch") || strings.Contains(fmt.Sprint(v.peek("spec.generators")), "helm:") || slices.ContainsFunc(found, varies) {
		return nil
	}
	return found
}

func k3sRelease(v values, objects []manifest.Object) []*release {
	s := v.child("spec")
	r := v.t.newRelease(v.look("metadata.name"), v.look("spec.targetNamespace", "metadata.namespace"), s.look("chart"), s.look("repo"))
	r.merge(s, "valuesContent")
	for _, o := range objects {
		if o.Kind == "HelmChartConfig" && o.Name == r.releaseName {
			r.unread = append(r.unread, o.String())
		}
	}
	for _, key := range s.child("set").keys() {
		r.set(key, s.child("set").look(key), false)
	}
	r.cannotRead(s, "values", "valuesSecrets", "chartContent")
	return []*release{r}
}

func crossplaneRelease(v values, _ []manifest.Object) []*release {
	s := v.at("spec.forProvider")
	name := cmp.Or(v.at("metadata.annotations").look("crossplane.io/external-name"), v.look("metadata.name"))
	r := v.t.newRelease(name, s.look("namespace"), s.look("chart.name", "chart.url"), s.look("chart.repository"))
	r.merge(s, "values")
	r.setAll(s.list("set"))
	r.cannotRead(s, "valuesFrom")
	return []*release{r}
}

// toolReleases reads the files of Helmfile, Kustomize and Fleet, which need no kind.
func toolReleases(v values, _ []manifest.Object) (found []*release) {
	for _, s := range v.list("releases") {
		if !s.is("installed", false) {
			found = append(found, helmfileRelease(s))
		}
	}
	for _, s := range v.list("helmCharts") {
		r := v.t.newRelease(s.look("releaseName"), cmp.Or(v.look("namespace"), s.look("namespace")), s.look("name"), s.look("repo"))
		r.rendered = true
		r.merge(s, "valuesInline")
		s.dropIf("valuesMerge", "override")
		r.cannotRead(s, "valuesFile", "additionalValuesFiles", "valuesMerge")
		found = append(found, r)
	}
	if s := v.child("helm"); s.has("chart") {
		r := v.t.newRelease(s.look("releaseName"), v.look("namespace", "defaultNamespace"), s.look("chart"), s.look("repo"))
		r.merge(s, "values")
		r.cannotRead(v, "helm.valuesFiles", "helm.valuesFrom", "targetCustomizations")
		found = append(found, r)
	}
	return found
}

func helmfileRelease(s values) *release {
	r := s.t.newRelease(s.look("name"), s.look("namespace"), s.look("chart"), "")
	for _, item := range s.list("values") {
		if item.fields == nil { // the name of a file
			r.unread = append(r.unread, item.path())
		}
		r.fields = merged(r.fields, item.fields)
	}
	r.setAll(s.list("set"))
	r.cannotRead(s, "secrets", "valuesTemplate", "setTemplate", "setString", "inherit")
	return r
}
