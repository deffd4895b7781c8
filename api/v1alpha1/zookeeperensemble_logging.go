package v1alpha1

// Logging configures what the servers write to their container logs.
//
// +kubebuilder:validation:XValidation:rule="!has(self.configMapKeyRef) || !(has(self.level) || has(self.format) || has(self.loggers))",message="configMapKeyRef replaces the entire logging configuration; remove level, format and loggers, or remove configMapKeyRef"
type Logging struct {
	// level is the minimum level to log. At DEBUG and TRACE, a server logs every request, so
	// prefer setting these levels in loggers. Defaults to INFO.
	// +optional
	Level LogLevel `json:"level,omitempty"`

	// format is Text, or JSON for one object per line. JSON requires ZooKeeper 3.8.5, 3.9.4 or
	// a later patch release. In JSON, the message field keeps its {} placeholders and their
	// values are in the arguments field. The agent and the start script always log text.
	// Defaults to Text.
	// +optional
	Format LogFormat `json:"format,omitempty"`

	// loggers overrides the level for individual Java packages or classes.
	// +optional
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MaxItems=64
	Loggers []Logger `json:"loggers,omitempty"`

	// configMapKeyRef selects a custom logging configuration: a logback.xml, or a
	// log4j.properties for ZooKeeper 3.7. It cannot be combined with the other fields.
	// Changing the file's content does not restart members.
	// +optional
	ConfigMapKeyRef *ConfigMapKey `json:"configMapKeyRef,omitempty"`
}

// ConfigMapKey selects a key of a ConfigMap in the ensemble's namespace.
type ConfigMapKey struct {
	// name is the name of the ConfigMap.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Name string `json:"name,omitempty"`

	// key is the ConfigMap key that contains the file.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Key string `json:"key,omitempty"`
}

// Logger sets the log level of a Java package or class.
type Logger struct {
	// name is the package or class, such as org.apache.zookeeper.server.quorum.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=256
	// +kubebuilder:validation:XValidation:rule="self.matches('^[A-Za-z0-9_$]+([.][A-Za-z0-9_$]+)*$')",message="name must be a Java package or class, such as org.apache.zookeeper.server.quorum"
	Name string `json:"name,omitempty"`

	// level is the minimum level to log for this logger.
	// +required
	Level LogLevel `json:"level,omitempty"`
}

// LogLevel is an SLF4J log level.
// +kubebuilder:validation:Enum=TRACE;DEBUG;INFO;WARN;ERROR
type LogLevel string

// LogFormat is the format of log lines.
// +kubebuilder:validation:Enum=Text;JSON
type LogFormat string

// Log formats.
const (
	// LogFormatText uses the format of the official image.
	LogFormatText LogFormat = "Text"
	// LogFormatJSON writes one JSON object per line, using logback's JsonEncoder.
	LogFormatJSON LogFormat = "JSON"
)
