package convert

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
)

// placementPaths are the settings of a role group that choose its nodes.
var placementPaths = []string{
	"selector", "config.affinity", "podOverrides.spec.affinity", "podOverrides.spec.nodeSelector", "podOverrides.spec.topologySpreadConstraints",
}

func differIn(groups []values, path string) bool {
	return slices.ContainsFunc(groups, func(g values) bool {
		return (g.has(path) || groups[0].has(path)) && !equality.Semantic.DeepEqual(g.peek(path), groups[0].peek(path))
	})
}

// takeZones removes the zones from the node selectors of groups, and returns them, if each group has one and
// they differ.
func takeZones(groups []values) []string {
	selector := func(g values) values {
		return g.at(g.first("podOverrides.spec.nodeSelector", "config.affinity.nodeSelector"))
	}
	zones := make([]string, 0, len(groups))
	for _, g := range groups {
		zones = append(zones, selector(g).look(corev1.LabelTopologyZone))
	}
	slices.Sort(zones)
	if zones = slices.Compact(zones); len(zones) == 1 || zones[0] == "" || slices.ContainsFunc(zones, groups[0].t.isTemplate) {
		return nil
	}
	for _, g := range groups {
		selector(g).drop(corev1.LabelTopologyZone)
	}
	return zones
}

// checkGroups keeps the placement of one group from applying to all voters.
func (s stackable) checkGroups(groups []values) {
	for _, path := range placementPaths {
		if differIn(groups, path) {
			s.role.t.fail(s.role.name("roleGroups"), "the groups differ in "+path+", but all voters share one placement: "+
				"remove it from the groups, and set spec.placement in the result, for example zoneSpread: Required")
			break
		}
	}
	if class := "config.resources.storage.data.storageClass"; differIn(groups, class) {
		v, _ := s.pick(class)
		v.drop(class)
		v.t.omit(v.name(class), "The groups have different StorageClasses, which can be limited to a zone. Set one for all voters in spec.storage.data.")
	}
}

// spreadOver restricts the members to zones, and spreads them evenly.
func (t *translation) spreadOver(key string, zones []string) {
	t.require(key, func(s *spec) {
		p := &s.Placement
		delete(p.NodeSelector, corev1.LabelTopologyZone)
		p.ZoneSpread, p.MinZones, p.NodeAffinity = v1alpha1.ZoneSpreadRequired, int32(len(zones)), cmp.Or(p.NodeAffinity, &corev1.NodeAffinity{})
		nodes := cmp.Or(p.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution, &corev1.NodeSelector{NodeSelectorTerms: []corev1.NodeSelectorTerm{{}}})
		for i := range nodes.NodeSelectorTerms {
			term := &nodes.NodeSelectorTerms[i]
			term.MatchExpressions = append(term.MatchExpressions, corev1.NodeSelectorRequirement{Key: corev1.LabelTopologyZone, Operator: corev1.NodeSelectorOpIn, Values: zones})
		}
		p.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution = nodes
	})
	t.note(key, "The voters are spread evenly over the zones of the groups: "+strings.Join(zones, ", ")+".")
}

// pod takes the settings of the Pod. The group overrides the role, and podOverrides override both.
func (s stackable) pod() {
	pods := sourcePods{name: s.name, labels: map[string]string{
		nameLabel: "zookeeper", instanceLabel: s.name, componentLabel: "server",
		"app.kubernetes.io/role-group": strings.TrimPrefix(s.group.path(), s.role.name("roleGroups.")),
	}}
	pod := s.role.child("podOverrides")
	if s.group.has("podOverrides") {
		pod.prefix = s.group.name("podOverrides.")
	}
	for _, list := range []string{"spec.containers", "spec.volumes", "spec.imagePullSecrets", "spec.hostAliases", "spec.topologySpreadConstraints"} {
		first, _ := pod.peek(list).([]any)
		if second, isList := s.group.peek("podOverrides." + list).([]any); isList { // these lists are merged, and others replaced
			withValue(s.group.fields, strings.Split("podOverrides."+list, "."), slices.Concat(first, second))
		}
	}
	pod.fields = merged(pod.fields, s.group.child("podOverrides").fields)
	s.role.drop("podOverrides")
	s.group.drop("podOverrides")
	pods.add(pod.at("metadata.labels"))
	for _, field := range []string{"nodeSelector", "nodeAffinity", "podAffinity", "podAntiAffinity"} {
		v, path := s.pick("config.affinity." + field)
		if over := "spec.affinity." + field; pod.has(over) {
			withValue(pod.fields, strings.Split(over, "."), merged(v.at(path).fields, pod.at(over).fields))
			v.drop(path)
		}
	}
	for _, v := range []values{s.role, s.group} {
		carryMap(v, "config.affinity.nodeSelector", nodeSelector)
		v.at("config.affinity").affinity(pods)
	}
	carryMap(s.group, "selector.matchLabels", nodeSelector)
	carryLabels(pod, "metadata.labels")
	carryMap(pod, "metadata.annotations", podAnnotations)
	pod.child("spec").podSettings(pods)
	pod.child("spec").podIdentity()
	s.container(pod.child("spec"))
	pod.omitRest([]reason{because(`spec\.initContainers`, containersNote), because(`spec\.terminationGracePeriodSeconds`, lifecycleNote)})
}

// container takes the variables, resources and mounts of the server's container.
func (s stackable) container(pod values) {
	var variables []variable
	for _, v := range []values{s.role.child("envOverrides"), s.group.child("envOverrides")} {
		for _, name := range v.keys() {
			variables = append(variables, variable{corev1.EnvVar{Name: name, Value: v.raw(name)}, v.path()})
		}
	}
	var mounts []any
	for _, c := range pod.list("containers") {
		if c.raw("name") != "zookeeper" {
			c.t.omit(c.path(), containersNote)
			continue
		}
		variables = append(variables, c.variables("env")...)
		carry(c, "resources", func(s *spec, r corev1.ResourceRequirements) {
			s.Pod.Resources.Requests, s.Pod.Resources.Limits = withResources(s.Pod.Resources.Requests, r.Requests), withResources(s.Pod.Resources.Limits, r.Limits)
		})
		c.pullPolicy("imagePullPolicy")
		own, _ := take[[]any](c, "volumeMounts")
		mounts = append(mounts, own...)
		c.omitRest([]reason{because(`\w+Probe`, probesNote), because(`image`, imageNote), because(`command|args|lifecycle`, containersNote)})
	}
	pod.drop("containers")
	if len(mounts) > 0 {
		pod.fields["containers.volumeMounts"] = mounts
	}
	pod.volumes("volumes", "containers.volumeMounts")
	pod.t.addVariables(append(s.jvmArguments(), variables...))
}

func withResources(base, over corev1.ResourceList) corev1.ResourceList {
	all := corev1.ResourceList{}
	maps.Copy(all, base)
	maps.Copy(all, over)
	return all
}

// jvmArguments returns the added arguments that the group does not remove, as the variable that holds them.
func (s stackable) jvmArguments() []variable {
	var flags []string
	var origin string
	for _, v := range []values{s.role.child("jvmArgumentOverrides"), s.group.child("jvmArgumentOverrides")} {
		removed, _ := take[[]string](v, "remove")
		patterns, _ := take[[]string](v, "removeRegex")
		for _, flag := range removed {
			patterns = append(patterns, regexp.QuoteMeta(flag))
		}
		if pattern, err := regexp.Compile("^(?:" + strings.Join(patterns, "|") + ")$"); err != nil {
			v.t.fail(v.name("removeRegex"), err.Error())
		} else {
			flags = slices.DeleteFunc(flags, pattern.MatchString)
		}
		items(v, "add", func(_, flag string) { flags, origin = append(flags, flag), v.name("add") })
	}
	if len(flags) == 0 {
		return nil
	}
	return []variable{{corev1.EnvVar{Name: "SERVER_JVMFLAGS", Value: strings.Join(flags, " ")}, origin}}
}
