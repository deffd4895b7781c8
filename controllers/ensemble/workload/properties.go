package workload

import (
	"maps"
	"reflect"
	"strconv"
	"sync"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/zkconfig"
	"github.com/zkensemble/zookeeper-operator/zkconfig/catalogue"
	"github.com/zkensemble/zookeeper-operator/zkconfig/lint"
)

// Defaults returns what the operator sets in every zoo.cfg, paths and members
// aside. Those that the catalogue gives to users can be set otherwise. The values
// never change within an API version: a change would restart servers.
func Defaults() zkconfig.Properties {
	return zkconfig.PropertiesOf(map[string]string{
		"tickTime":                  "2000",
		"initLimit":                 "30",
		"syncLimit":                 "5",
		"autopurge.snapRetainCount": "3",
		"autopurge.purgeInterval":   "6",
		// A member that was cut off asks for the leader at least this often; the
		// server's own minute would be added to every repair.
		"fastleader.maxNotificationInterval": "5000",
		// A leader whose voters have given up on it would wait for them for
		// initLimit × tickTime, and nothing is committed meanwhile (ZOOKEEPER-3109).
		"leader.maxTimeToWaitForEpoch": "2000",
		// The address of a Pod that is gone answers nothing at all, so whoever
		// still takes it for the leader's would try for initLimit × tickTime.
		"connectToLearnerMasterLimit": "2",
		// A blank disk must never vote unless its member was granted that.
		"db.autocreate": "false",
		// These three are the server's own defaults. A system property that comes in
		// by another way than zoo.cfg has no effect where zoo.cfg sets it too.
		"forceSync":            "yes",   // or acknowledged writes are not on disk
		"skipACL":              "no",    // or everyone may reconfigure
		"snapshot.trust.empty": "false", // or lost snapshots go unnoticed
		// A single standalone server could neither be reconfigured nor grow.
		"standaloneEnabled": "false",
		"reconfigEnabled":   "true",
		// By its default access rule, anyone could replace the database.
		"admin.enableServer":     "false",
		"4lw.commands.whitelist": "srvr,mntr,ruok,isro",
	})
}

// Config is the zoo.cfg of an ensemble. It is composed once for a specification; what is
// checked, compared, rendered and measured is this one.
type Config struct {
	// Properties are what the ConfigMap holds: the operator's defaults, the profile and the user's own
	// over them, and over those what no user may set. The server list, the super-user's
	// digest, the place of the dynamic file and TLS among the members are added by the agent
	// inside the Pod.
	Properties zkconfig.Properties
	// Findings are what is wrong or unwise in spec.config, see [findings].
	Findings []lint.Finding

	ensemble *v1alpha1.ZooKeeperEnsemble
	defaults DefaultSet
	// variants holds the results of [Config.With], and is shared by all of them.
	variants *sync.Map
	// These are computed once, since the loop keeps a Config for as long as its spec.
	checked  func() error
	rendered func() map[string]string
}

// ConfigOf composes the zoo.cfg of an ensemble with the empty [DefaultSet].
func ConfigOf(e *v1alpha1.ZooKeeperEnsemble) *Config {
	c := &Config{Properties: propertiesWith(e, e.Spec.Config, 0), ensemble: e, variants: &sync.Map{}}
	c.Findings = c.findings()
	c.checked, c.rendered = sync.OnceValue(c.checkSpec), sync.OnceValue(c.files)
	return c
}

// With returns the zoo.cfg of the same spec with other defaults. Equal defaults give the same pointer.
func (c *Config) With(defaults DefaultSet) *Config {
	if defaults == c.defaults {
		return c
	}
	known, ok := c.variants.Load(defaults)
	if !ok {
		variant := *c
		variant.defaults, variant.Properties = defaults, propertiesWith(c.ensemble, c.ensemble.Spec.Config, defaults)
		variant.checked, variant.rendered = sync.OnceValue(variant.checkSpec), sync.OnceValue(variant.files)
		known, _ = c.variants.LoadOrStore(defaults, &variant)
	}
	config, _ := known.(*Config)
	return config
}

// IsFor reports whether the zoo.cfg was composed from the spec that its ensemble has now.
func (c *Config) IsFor(e *v1alpha1.ZooKeeperEnsemble) bool {
	return reflect.DeepEqual(&c.ensemble.Spec, &e.Spec)
}

func propertiesWith(e *v1alpha1.ZooKeeperEnsemble, users map[string]string, later DefaultSet) zkconfig.Properties {
	values := map[string]string{}
	defaults := Defaults()
	for _, p := range defaults {
		values[p.Key] = p.Value
	}
	if WantsClientTLS(e) {
		maps.Copy(values, clientProtocols)
	}
	if later.Has(DefaultLargeTransactions) {
		values[extraSizeKey] = strconv.FormatInt(extraSizeFor(maxBuffer(e)), 10)
	}
	maps.Copy(values, withProfile(e, users))
	delete(values, maxBufferKey)
	maps.Copy(values, clientTLSProperties(e))
	for _, p := range defaults {
		if definition, ok := catalogue.Lookup(p.Key); ok && definition.Owner == catalogue.Operator {
			values[p.Key] = p.Value
		}
	}
	values[whitelistKey] = whitelist(values[whitelistKey], e, later)
	values["dataDir"], values["dataLogDir"] = agentapi.DataDir, logDir(e)
	return zkconfig.PropertiesOf(values)
}

// Effective is the configuration that the servers read: the properties and a server
// list. The list is that of a new ensemble; which servers there are now is the servers'
// own business, and makes no difference to the properties.
func (c *Config) Effective() lint.Config { return withServers(c.ensemble, c.Properties) }

// withServers completes properties, which alone are no configuration of one of
// several servers.
func withServers(e *v1alpha1.ZooKeeperEnsemble, properties zkconfig.Properties) lint.Config {
	static := append(zkconfig.Properties{}, properties...)
	for _, server := range FormationMembership(Input{Ensemble: e, Replicas: e.Spec.Replicas}).Servers {
		static = append(static, zkconfig.Property{Key: server.Key(), Value: server.Value()})
	}
	return lint.Config{Static: static}
}
