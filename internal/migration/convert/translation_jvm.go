package convert

import (
	"regexp"
	"strconv"
	"strings"

	"github.com/zkensemble/zookeeper-operator/zkconfig/catalogue"
)

const maxBufferKey = "jute.maxbuffer"

var (
	heapFlag = regexp.MustCompile(`^-(?:Xmx|XX:MaxHeapSize=)(\d{1,12})([kKmMgG]?)$`)
	// templateAction matches a placeholder that can contain spaces.
	templateAction = regexp.MustCompile(`(?s)\{\{.*?\}\}|\{%.*?%\}|<%.*?%>`)
	// flagWords matches one flag: a quoted one with spaces, an option with a separate argument, one with a quoted value, or any other word.
	flagWords = regexp.MustCompile(`["']-[^ "']+=[^ "']*(?: -?[^-A-Za-z "'][^ "']*| [A-Za-z][^ "']*)+["']|` +
		`["']?(?:--add-(?:opens|exports|reads|modules)|--(?:class|module)-path|-cp|-classpath) \S+|["']?-[^ "']+=(?:"[^"]*"|'[^']*')\S*|\S+`)
	// moduleFlag matches the options whose argument has a slash but is no path.
	moduleFlag = regexp.MustCompile(`^(--add-\w+)[ =]([\w./=,-]+)$`)
	flagName   = regexp.MustCompile(`^--?[A-Za-z]`)
)

// splitFlags returns the flags of a command line. A JVM does not start with only a part of a flag.
func splitFlags(line string) []string {
	line = templateAction.ReplaceAllString(line, "{{}}")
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
		t.flagOrigins = append(t.flagOrigins, key)
		property, isProperty := strings.CutPrefix(name, "-D"+catalogue.PropertyPrefix)
		switch heap := heapFlag.FindStringSubmatch(flag); {
		case t.isTemplate(flag):
			t.omit(key, templateNote)
		case heap != nil:
			size, _ := strconv.ParseInt(heap[1], 10, 64) // the pattern limits its length
			shift := map[string]int{"": 0, "k": 10, "m": 20, "g": 30}[strings.ToLower(heap[2])]
			t.setHeap(key, Heap{MiB: int32(min(size, 1<<50>>shift) << shift >> 20)})
		case name == "-D"+maxBufferKey:
			t.replaceProperty(maxBufferKey, setting{value, key})
		case isProperty:
			t.addSystemProperty(property, setting{value, key})
		case name == "-Djava.security.auth.login.config":
			t.jaas = key
		case t.whyNotCopied(flag) != "":
			t.omit(key, t.whyNotCopied(flag))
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
	case earlier.isSet() && !t.isFlag(earlier.origin) && earlier.value != s.value:
		t.omit(s.origin, earlier.origin+" overrides it.")
	case !earlier.isSet() && t.implied[key] != "" && t.implied[key] != s.value:
		t.omit(s.origin, "The source's zoo.cfg overrides it with "+t.implied[key]+".")
	default:
		t.replaceProperty(key, s)
	}
}
