package action

// Task names a check, a wait or a precaution that accompanies the writes of an action.
type Task string

const (
	// AwaitAliases gives the operator time to create the host aliases, and warns if it does not.
	AwaitAliases Task = "AwaitAliases"
	// AwaitEarlierCopy gives the operator time to report the data that an interrupted run has uploaded.
	AwaitEarlierCopy Task = "AwaitEarlierCopy"
	// AwaitNamesAtSource waits until no server has a member's address for a source Pod.
	AwaitNamesAtSource Task = "AwaitNamesAtSource"
	// AwaitOwner gives an operator that still runs the time to recreate the source's StatefulSet.
	AwaitOwner Task = "AwaitOwner"
	// AwaitSource waits until all of the source's servers serve.
	AwaitSource Task = "AwaitSource"
	// BackUp saves a backup of the ensemble in the working directory.
	BackUp Task = "BackUp"
	// CheckClients fails if deleting the source's Pods would leave clients without a server.
	CheckClients Task = "CheckClients"
	// CheckConnections fails if the source's servers and the members cannot connect to each other.
	CheckConnections Task = "CheckConnections"
	// CheckEgress fails if NetworkPolicies keep a client from reaching the members.
	CheckEgress Task = "CheckEgress"
	// CheckSourceUnused fails if the source may have run since the copy.
	CheckSourceUnused Task = "CheckSourceUnused"
	// CompareSource fails if the source's servers differ or cannot be read.
	CompareSource Task = "CompareSource"
	// CompareSourceIfReadable fails only if the source's servers differ.
	CompareSourceIfReadable Task = "CompareSourceIfReadable"
	// CompareTrees fails if the source's servers and the members differ or cannot be read.
	CompareTrees Task = "CompareTrees"
	// CompareTreesIfReadable fails only if the source's servers and the members differ.
	CompareTreesIfReadable Task = "CompareTreesIfReadable"
	// RehearseCopy finds before the downtime what would make the copy fail.
	RehearseCopy Task = "RehearseCopy"
	// TryAlias fails if the cluster's DNS does not resolve a trial alias.
	TryAlias Task = "TryAlias"
	// VerifyNames fails if active aliases do not resolve, and then returns the names to a source that still serves.
	VerifyNames Task = "VerifyNames"
)
