package agentapi

// Directories in the server's container. The operator mounts a volume at each,
// and the agent looks there unless a flag says otherwise.
const (
	DataDir      = "/data"                     // the data volume
	LogDir       = "/datalog"                  // the volume of the transaction log, where there is one
	ConfigDir    = "/etc/zookeeper/config"     // the checked properties
	MembersDir   = "/etc/zookeeper/members"    // the members record
	FormationDir = "/etc/zookeeper/formation"  // the formation record
	SuperuserDir = "/etc/zookeeper/superuser"  // the super-user's digest
	ProgramDir   = "/agent"                    // the agent itself, copied there before the server starts
	StateDir     = "/run/zookeeper-agent"      // what must live as long as the Pod
	ServerLogDir = "/logs"                     // what the server's start script asks for; nothing is kept there
	TempDir      = "/tmp"                      // Java's
	StagedTLSDir = "/etc/zookeeper/tls"        // keys and certificates, as the operator stages them
	ClientTLSDir = "/etc/zookeeper/tls-client" // the certificate for clients, as its owner keeps it
	SASLDir      = "/etc/zookeeper/sasl"       // a file with the password of each user, or those of Kerberos
	TLSDir       = "/run/zookeeper-tls"        // all of these where the server reads them, in memory
)

// Files in [ConfigDir] and [SuperuserDir]; the keys of their ConfigMap and Secret
// have the same names.
const (
	ZooCfg       = "zoo.cfg"       // properties without the server list and the digest
	JavaSecurity = "java.security" // security properties of the JVM
	Digest       = "digest"        // the value of ZooKeeper's superDigest
)

// Files in [StagedTLSDir] and [TLSDir], in PEM. The keys of their Secret have the same names.
const (
	QuorumPair  = "quorum.pem"       // private key and certificate that the members show one another
	QuorumTrust = "quorum-trust.pem" // certificates that they accept of one another
)

// Files in [ClientTLSDir], in PEM.
const (
	Certificate = "tls.crt" // what members show clients, with what is between it and its authority
	PrivateKey  = "tls.key" // of that certificate
	ClientCAs   = "ca.crt"  // whose certificates clients may have
)

// Files in [TLSDir] that are made of those.
const (
	ClientPair  = "client.pem"       // private key and certificates
	ClientTrust = "client-trust.jks" // in PEM the server would take one of two authorities of a name
)

// Files in [TLSDir] by which the server knows who its clients are.
const (
	AgentPair = "agent.pem" // private key and certificate with which the agent is a client
	JAAS      = "jaas.conf" // who can log in by SASL
)

// Files of Kerberos in [SASLDir]. The keys of their Secret and ConfigMap have the same names.
const (
	Keytab   = "keytab"
	Krb5Conf = "krb5.conf"
)

// Program is the agent's file name, in [ProgramDir] and at the root of its image.
const Program = "zookeeper-agent"

// Commands of the agent.
const (
	Install = "install" // followed by the directory to copy the agent to
	Run     = "run"     // followed by flags
	Client  = "client"  // followed by flags, and by the command of a client
)

// Flags of the command [Client] that kubectl zk shell gives.
const (
	FlagCertificate = "certificate" // make a [ClientPair] of what is in [ClientTLSDir]
	FlagUser        = "user"        // make a [JAAS] for this user of [SASLDir]
)

// Flags of the command [Run] that the operator gives.
const (
	FlagIDOffset   = "id-offset"   // server id minus Pod ordinal
	FlagHostSuffix = "host-suffix" // what follows the Pod's name in its host name
	FlagDataDir    = "data-dir"    // see [DataDir]
	FlagLogDir     = "log-dir"     // see [LogDir]; the same as the data directory where there is no such volume
	FlagQuorumTLS  = "quorum-tls"  // how the server speaks with the others: Accept, Speak or Only; plain text without it
	FlagClientTLS  = "client-tls"  // the server speaks TLS with clients as well: true or false
	FlagClientCAs  = "client-cas"  // it asks them for certificates, of [ClientCAs]: true or false
	FlagIPFamily   = "ip-family"   // in which the members talk, see [AddressOf]
	FlagTunnel     = "tunnel"      // address at which the operator is let through to the server
	FlagTLSOnly    = "tls-only"    // the server takes plain text on the loopback alone: true or false
	FlagRequire    = "require"     // ZooKeeper's schemes of which a client needs one, with commas
	FlagSASL       = "sasl"        // how clients log in
	FlagPrincipal  = "principal"   // the server's, with [SASLKerberos]
	FlagArchive    = "archive"     // the agent answers the archiver at [ArchivePort]: true or false
)

// Values of [FlagSASL].
const (
	SASLUsers    = "users"
	SASLKerberos = "kerberos"
)

// Variables that tell the agent which Pod it is in.
const (
	EnvPodName = "POD_NAME"
	EnvPodUID  = "POD_UID"
	EnvPodIP   = "POD_IP" // with [FlagIPFamily] all addresses, with commas
)
