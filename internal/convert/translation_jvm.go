package convert

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/zkensemble/zookeeper-operator/zkconfig/catalogue"
)

const maxBufferKey = "jute.maxbuffer"

var (
	heapFlag = regexp.MustCompile(`^-(?:Xmx|XX:MaxHeapSize=)(\d{1,12})([kKmMgG]?)$`)
	// removedFlag matches common options with which Java 17 refuses to start, or that it ignores.
	removedFlag = regexp.MustCompile(`^-XX:.*(CMS|ConcMarkSweep|ParNew|PermSize|GCLogFile|PrintGC\w+(Stamps|Time)|PrintTenuring|PrintHeapAtGC|CGroupMemory)`)
	// flagWords matches one flag: a quoted one with spaces, an option with a separate argument, one with a quoted value, or any other word.
	flagWords = regexp.MustCompile(`["']-[^ "']+=[^ "']*(?: -?[^-A-Za-z "'][^ "']*| [A-Za-z][^ "']*)+["']|` +
		`["']?(?:--add-(?:opens|exports|reads|modules)|--(?:class|module)-path|-cp|-classpath) \S+|["']?-[^ "']+=(?:"[^"]*"|'[^']*')\S*|\S+`)
	// moduleFlag matches the options whose argument has a slash but is no path.
	moduleFlag = regexp.MustCompile(`^(--add-\w+)[ =]([\w./=,-]+)$`)
	flagName   = regexp.MustCompile(`^--?[A-Za-z]`)
)

// splitFlags returns the flags of a command line. A JVM does not start with only a part of a flag.
func splitFlags(line string) []string {
	return flagWords.FindAllString(strings.Join(strings.Fields(line), " "), -1)
}

// unquoteFlag returns a flag as one argument of the JVM.
func unquoteFlag(flag string) string {
	flag = strings.NewReplacer(`="`, "=", `='`, "=").Replace(strings.Trim(flag, `"'`))
	return moduleFlag.ReplaceAllString(flag, "$1=$2")
}

// addFlags translates JVM flags. Notes leave out their values, which can be passwords.
func (t *translation) addFlags(origin string, flags []string) {
	for _, flag := range flags {
		flag = unquoteFlag(flag)
		name, value, _ := strings.Cut(flag, "=")
		key := origin + " (" + name + ")"
		property, isProperty := strings.CutPrefix(name, "-D"+catalogue.PropertyPrefix)
		switch heap := heapFlag.FindStringSubmatch(flag); {
		case heap != nil:
			size, _ := strconv.ParseInt(heap[1], 10, 64) // the pattern limits its length
			shift := map[string]int{"": 0, "k": 10, "m": 20, "g": 30}[strings.ToLower(heap[2])]
			t.heapMiB, t.heapOrigin = int32(min(size, 1<<50>>shift)<<shift>>20), key
		case name == "-D"+maxBufferKey:
			t.properties[maxBufferKey] = setting{value, key}
		case isProperty:
			t.addSystemProperty(property, setting{value, key})
		case name == "-Djava.security.auth.login.config":
			t.jaas = key
		case strings.HasPrefix(flag, "-Xms"):
			t.omit(key, "spec.jvm.heapMiB sets only the maximum heap size.")
		case strings.ContainsAny(flag, "/$") && !moduleFlag.MatchString(flag) || !flagName.MatchString(flag):
			t.omit(key, "It depends on a file or a variable of the source. Mount files with spec.pod.volumes, then add it to spec.jvm.flags.")
		case catalogue.NamesSecret(name):
			t.omit(key, "It may contain a secret. Add it to spec.jvm.flags if you need it.")
		case strings.Contains(flag, " "):
			t.omit(key, "An entry of spec.jvm.flags cannot contain spaces.")
		case removedFlag.MatchString(flag):
			t.omit(key, "Current versions of Java no longer have this option.")
		default:
			t.set(key, func(s *spec) { s.JVM.Flags = append(s.JVM.Flags, flag) })
		}
	}
}

// addSystemProperty adds a -Dzookeeper. flag. As in the server, zoo.cfg takes precedence.
func (t *translation) addSystemProperty(key string, s setting) {
	switch definition, earlier := catalogue.Find(key), t.properties[key]; {
	case definition != nil && definition.Source != catalogue.PassThrough:
		t.omit(s.origin, "ZooKeeper does not read this system property.")
	case earlier.isSet() && !strings.HasSuffix(earlier.origin, ")") && earlier.value != s.value:
		t.omit(s.origin, earlier.origin+" overrides it.")
	case !earlier.isSet() && t.implied[key] != "" && t.implied[key] != s.value:
		t.omit(s.origin, "The source's zoo.cfg overrides it with "+t.implied[key]+".")
	default:
		t.properties[key] = s
	}
}

// addVariable translates an environment variable of the server's container.
func (t *translation) addVariable(origin string, variable corev1.EnvVar) {
	key := origin + " (" + variable.Name + ")"
	isFlags := strings.HasSuffix(variable.Name, "JVMFLAGS") || strings.HasSuffix(variable.Name, "JAVA_OPTIONS") || variable.Name == "JAVA_TOOL_OPTIONS"
	switch {
	case isFlags && variable.ValueFrom != nil:
		t.omit(key, "Its value is in another object. Pass it with --jvm-flags.")
	case isFlags:
		t.addFlags(variable.Name, splitFlags(variable.Value))
	case variable.Name == "ZK_SERVER_HEAP" && heapFlag.MatchString("-Xmx"+variable.Value+"m"):
		t.addFlags(variable.Name, []string{"-Xmx" + variable.Value + "m"})
	case variable.Value != "" && catalogue.NamesSecret(variable.Name):
		t.omit(key, "It may contain a secret. Add it to spec.pod.env with valueFrom.")
	default:
		t.set(key, func(s *spec) { s.Pod.Env = append(s.Pod.Env, variable) })
	}
}

// translateHeap sets the heap. Other installations often have a heap that exceeds the container's memory,
// which the operator rejects, so the memory is raised.
func (t *translation) translateHeap() {
	if t.heapOrigin == "" {
		return
	}
	const defaultMiB, leastHeadroomMiB = 1024, 128
	resources := t.ensemble.Spec.Pod.Resources.DeepCopy()
	heap := int64(t.heapMiB)
	needed := heap + max(heap/2, leastHeadroomMiB)
	list, field, available := &resources.Requests, "requests", resources.Requests.Memory().Value()>>20
	if limit := resources.Limits.Memory(); !limit.IsZero() {
		list, field, available = &resources.Limits, "limits", limit.Value()>>20
	}
	raise := available <= heap && (available > 0 || needed > defaultMiB)
	if raise {
		if *list == nil {
			*list = corev1.ResourceList{}
		}
		(*list)[corev1.ResourceMemory] = *resource.NewQuantity(needed<<20, resource.BinarySI)
	}
	if t.set(t.heapOrigin, func(s *spec) { s.JVM.HeapMiB, s.Pod.Resources = t.heapMiB, *resources }) && raise {
		t.note(t.heapOrigin, fmt.Sprintf("spec.pod.resources.%s.memory is raised to %s, so that the heap of %d MiB fits.", field, list.Memory(), heap))
	}
}
