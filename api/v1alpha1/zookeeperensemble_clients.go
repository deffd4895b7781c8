package v1alpha1

// Profile names an application for which the servers are tuned.
// +kubebuilder:validation:Enum=Kafka;Solr;ClickHouse;HBase;Pulsar;Pinot
type Profile string

// Applications that have a profile.
const (
	ProfileKafka      Profile = "Kafka"
	ProfileSolr       Profile = "Solr"
	ProfileClickHouse Profile = "ClickHouse"
	ProfileHBase      Profile = "HBase"
	ProfilePulsar     Profile = "Pulsar"
	ProfilePinot      Profile = "Pinot"
)

// FourLetterWord is a diagnostic command that a server answers on its client port.
// +kubebuilder:validation:Enum=conf;cons;crst;dirs;dump;envi;gtmk;hash;isro;mntr;ruok;srst;srvr;stat;stmk;wchc;wchp;wchs
type FourLetterWord string

// ServerLines is the format of the server lines in /zookeeper/config.
// +kubebuilder:validation:Enum=WithClientPorts;WithoutClientPorts
type ServerLines string

// Server line formats.
const (
	// ServerLinesWithClientPorts lets clients discover the members. Curator replaces its
	// connection string with these addresses.
	ServerLinesWithClientPorts ServerLines = "WithClientPorts"
	// ServerLinesWithoutClientPorts makes clients keep their configured connection string.
	ServerLinesWithoutClientPorts ServerLines = "WithoutClientPorts"
)
