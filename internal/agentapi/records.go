package agentapi

// Keys of the formation record.
const (
	FormationStateKey   = "state"   // a FormationState
	FormationServersKey = "servers" // the initial server list, a server.N line each
	FormationDataKey    = "data"    // [FormationBackup], or nothing
	// FormationDeliveryKey is the ID of the backup that a Job downloaded before the members were stopped.
	FormationDeliveryKey = "delivery"
	// FormationVotersKey is the number of voters that must have that backup before clients are admitted.
	FormationVotersKey = "voters"
	// FormationSourceKey holds the server lines of the source while a live migration is in progress.
	FormationSourceKey = "source"
	// FormationMigrationKey identifies that migration.
	FormationMigrationKey = "migration"
)

// FormationState is the state of the formation record. Any value but "open" counts as closed, which cannot lose data.
type FormationState string

// States of the formation record.
const (
	FormationOpen   FormationState = "open"   // blank disks of first members may vote
	FormationClosed FormationState = "closed" // no blank disk ever votes again
	// FormationPending precedes the other states while the operator checks the backup store. No member is started.
	FormationPending FormationState = "pending"
)

// FormationBackup means that the first server starts from a backup or its own disk ([FormationSurvivorKey]), and that
// some voters still lack the data.
const FormationBackup = "backup"

// MembershipKey is the key of the members record: the last committed membership, with its version.
const MembershipKey = "membership"
