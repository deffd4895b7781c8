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

// FormationState is the state of the formation record. Whatever is not the word
// "open" counts as closed, because that is the side on which nothing can be lost.
type FormationState string

// States of the formation record.
const (
	FormationOpen   FormationState = "open"   // blank disks of first members may vote
	FormationClosed FormationState = "closed" // no blank disk ever votes again
)

// FormationBackup says that the first server is given the data of a backup, or goes on with
// that of its own disk ([FormationSurvivorKey]), and that the data is not on all voters yet.
const FormationBackup = "backup"

// MembershipKey is the key of the members record: the membership as the servers
// committed it last, with its version.
const MembershipKey = "membership"
