package v1alpha1

// Bootstrap says what a new ensemble begins with.
type Bootstrap struct {
	// from is Nothing for an empty tree, or Backup for the tree that a backup holds:
	// the first member then waits until "kubectl zk restore" sends it. It means nothing
	// once the ensemble was formed. Defaults to Nothing.
	// +optional
	From BootstrapSource `json:"from,omitempty"`
}

// BootstrapSource is what the tree of a new ensemble is.
// +kubebuilder:validation:Enum=Nothing;Backup
type BootstrapSource string

// Sources of the first tree.
const (
	// BootstrapNothing begins with an empty tree.
	BootstrapNothing BootstrapSource = "Nothing"
	// BootstrapBackup begins with the tree that a person sends to the first member.
	BootstrapBackup BootstrapSource = "Backup"
)
