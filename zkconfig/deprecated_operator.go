package zkconfig

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/zkensemble/zookeeper-operator/zkconfig/catalogue"
)

// OperatorDefaults returns the properties that the first release of the operator set in
// every zoo.cfg, without paths and members.
//
// Deprecated: Use Defaults of package controllers/ensemble/workload.
func OperatorDefaults() Properties {
	return PropertiesOf(map[string]string{
		"tickTime":                           "2000",
		"initLimit":                          "30",
		"syncLimit":                          "5",
		"autopurge.snapRetainCount":          "3",
		"autopurge.purgeInterval":            "6",
		"fastleader.maxNotificationInterval": "5000",
		"leader.maxTimeToWaitForEpoch":       "2000",
		"connectToLearnerMasterLimit":        "2",
		"db.autocreate":                      "false",
		"standaloneEnabled":                  "false",
		"reconfigEnabled":                    "true",
		"admin.enableServer":                 "false",
		"4lw.commands.whitelist":             "srvr,mntr,ruok,isro",
	})
}

// OwnedByOperator returns the properties that a user of ZooKeeperEnsemble
// cannot set, sorted by name. Field names the field to use instead, if any.
//
// Deprecated: Filter [catalogue.All] by Owner and Source.
func OwnedByOperator() []Definition {
	return slices.DeleteFunc(Catalogue(), func(d Definition) bool { return d.Owner == User && d.Source != CommandLine })
}

// ValidateUser validates the properties of spec.config on top of [OperatorDefaults].
// Unlike in [Validate], unknown keys and keys that the operator owns are errors.
// Findings are sorted by key and have no lines.
//
// Deprecated: Use ConfigOf of package controllers/ensemble/workload, which takes the
// whole spec into account.
func ValidateUser(properties map[string]string, version Version) []Finding {
	var findings []Finding
	accepted := map[string]string{}
	for _, key := range slices.Sorted(maps.Keys(properties)) {
		if finding, refused := refuse(key, version); refused {
			findings = append(findings, finding)
			continue
		}
		accepted[key] = properties[key]
	}
	findings = append(findings, validateProperties(accepted, version)...)
	slices.SortStableFunc(findings, func(a, b Finding) int { return strings.Compare(a.Key, b.Key) })
	return findings
}

// refuse validates a key without its value.
func refuse(key string, version Version) (Finding, bool) {
	finding := Finding{Rule: OperatorOwned, Severity: Error, File: StaticFile, Key: key}
	definition, known := Lookup(strings.TrimFunc(key, IsJavaBlank))
	switch {
	case !known && !strings.HasPrefix(key, catalogue.PropertyPrefix):
		finding.Rule, finding.Nearest = UnknownKey, Nearest(key)
		finding.Message = fmt.Sprintf("ZooKeeper %s has no such property; the server would accept it silently and nothing would read it.", version)
		finding.Fix = "Remove the key."
		if finding.Nearest != "" {
			finding.Fix = fmt.Sprintf("Did you mean %s?", finding.Nearest)
		}
	case known && definition.Owner == Operator:
		finding.Message = "The operator sets this property itself."
		finding.Fix = "Remove the key; there is no field for it."
		if definition.Field != "" {
			finding.Fix = fmt.Sprintf("Use %s instead.", definition.Field)
		}
	case known && definition.Source == CommandLine:
		finding.Rule = NoEffect
		finding.Message = fmt.Sprintf("The server reads the system property %s, which zoo.cfg cannot set.", definition.Property)
		finding.Fix = fmt.Sprintf("Use spec.jvm.flags with -D%s=….", definition.Property)
	default:
		return Finding{}, false
	}
	return finding, true
}

// validateProperties validates properties on top of the operator's own and returns the findings
// that they cause.
func validateProperties(properties map[string]string, version Version) []Finding {
	already := map[Finding]bool{}
	for _, finding := range Validate(managed(nil), version) {
		already[finding] = true
	}
	var findings []Finding
	for _, finding := range Validate(managed(properties), version) {
		if !already[finding] {
			finding.Line = 0
			findings = append(findings, finding)
		}
	}
	return findings
}

// managed returns a configuration such as the operator renders, with three
// members. Which ones, and where their data is, makes no difference here.
func managed(properties map[string]string) Config {
	merged := map[string]string{"dataDir": "/data", "dataLogDir": "/datalog"}
	for _, property := range OperatorDefaults() {
		merged[property.Key] = property.Value
	}
	maps.Copy(merged, properties)
	static := PropertiesOf(merged)
	for id := range int64(3) {
		server := Server{
			ID: id + 1, Role: Participant, ClientHost: "0.0.0.0", ClientPort: 2181,
			Addresses: []Address{{Host: fmt.Sprintf("member-%d", id), QuorumPort: 2888, ElectionPort: 3888}},
		}
		static = append(static, Property{Key: server.Key(), Value: server.Value()})
	}
	for i := range static {
		static[i].Line = 0
	}
	return Config{Static: static}
}
