package v1alpha1

import (
	corev1 "k8s.io/api/core/v1"
)

// Backup has an archiver copy the data of the ensemble to a store: whole trees,
// called bases, and the transactions between them.
//
// +kubebuilder:validation:XValidation:rule="!has(self.encryption) || has(self.encryption.identitySecret) || has(self.verify) && has(self.verify.schedule) && self.verify.schedule == 'Never'",message="an encrypted backup cannot be tested without a private key; name its Secret in encryption.identitySecret, or write verify.schedule: Never"
// +kubebuilder:validation:XValidation:rule="!has(self.encryption) || !has(self.encryption.identitySecret) || !has(self.store.s3) || !has(self.store.s3.credentialsSecret) || self.encryption.identitySecret != self.store.s3.credentialsSecret",message="the archiver mounts all of store.s3.credentialsSecret, and is to have no private key; name another Secret in encryption.identitySecret"
type Backup struct {
	// store is where the copies go.
	// +required
	Store Store `json:"store,omitzero"`

	// encryption has all that is copied from now on encrypted with age. Defaults to none.
	// +optional
	Encryption *BackupEncryption `json:"encryption,omitempty"`

	// archive is Continuous to copy every transaction within seconds, so that any
	// moment can be restored, or None for bases alone. Defaults to Continuous.
	// +optional
	Archive ArchiveMode `json:"archive,omitempty"`

	// maxLagSeconds is how long a transaction may wait to be copied before the
	// condition BackedUp is false. Defaults to 60.
	// +optional
	// +kubebuilder:validation:Minimum=15
	// +kubebuilder:validation:Maximum=86400
	MaxLagSeconds int32 `json:"maxLagSeconds,omitempty"`

	// schedule says when a base is taken. Defaults to "0 */6 * * *", every six hours.
	// +optional
	Schedule Schedule `json:"schedule,omitempty"`

	// retention says what is deleted from the store.
	// +optional
	Retention BackupRetention `json:"retention,omitzero"`

	// verify says when a real server is started from the newest base, as a test.
	// +optional
	Verify Verification `json:"verify,omitzero"`

	// serviceAccountName names the ServiceAccount of the Pods that use the store, for
	// an identity of the cloud. Its token for Kubernetes is not mounted. Defaults to
	// the namespace's default account.
	// +optional
	// +kubebuilder:validation:MaxLength=253
	ServiceAccountName string `json:"serviceAccountName,omitempty"`

	// resources of the archiver's container, and of those that restore. They replace
	// the default as a whole: requests of cpu 10m and memory 128Mi, and no limit.
	// +optional
	// +kubebuilder:validation:XValidation:rule="!has(self.claims) || size(self.claims) == 0",message="claims name devices that the Pod would have to declare, and no field does; remove claims"
	Resources *corev1.ResourceRequirements `json:"resources,omitempty"`
}

// BackupEncryption says who can read the copies.
type BackupEncryption struct {
	// recipients are public keys of age. The private key of any one of them reads a copy, and
	// without one it is lost. After a change a new base is taken at once; what was stored
	// before stays as it is.
	// +required
	// +listType=set
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=16
	Recipients []Recipient `json:"recipients,omitempty"`

	// identitySecret names the Secret with which backups are tested and restored. Leave it out
	// to keep the private keys out of the cluster; verify.schedule must be Never then.
	// +optional
	IdentitySecret IdentitySecret `json:"identitySecret,omitempty"`
}

// Recipient is a public key of age, as "age-keygen -y" prints it.
// +kubebuilder:validation:MaxLength=2048
// +kubebuilder:validation:XValidation:rule="self.matches('^age1(pq1)?[02-9ac-hj-np-z]{58,}$')",message="a recipient must be a public key of age, which begins with age1; age-keygen -y prints it"
type Recipient string

// IdentitySecret names a Secret whose key identity has private keys of age, one in a line, as
// age-keygen writes them. Only the Jobs that read a store mount it, and the operator never reads it.
// +kubebuilder:validation:MaxLength=253
// +kubebuilder:validation:XValidation:rule="self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')",message="identitySecret must be the name of a Secret; the private key belongs into its key identity"
type IdentitySecret string

// ArchiveMode says whether the transactions between two bases are copied.
// +kubebuilder:validation:Enum=Continuous;None
type ArchiveMode string

// Modes of an archive.
const (
	// ArchiveContinuous copies every transaction.
	ArchiveContinuous ArchiveMode = "Continuous"
	// ArchiveNone copies bases alone.
	ArchiveNone ArchiveMode = "None"
)

// Schedule is the five fields of cron, in UTC, or Never.
// +kubebuilder:validation:MaxLength=128
// +kubebuilder:validation:XValidation:rule="self.matches('^(Never|[-*,/0-9A-Za-z]+( [-*,/0-9A-Za-z]+){4})$')",message="schedule must be minute, hour, day, month and weekday, such as '0 */6 * * *', or Never"
type Schedule string

// ScheduleNever is the schedule without any time.
const ScheduleNever Schedule = "Never"

// BackupRetention says what is deleted from a store. A base goes when it is not needed
// to go back so many days, and is not among the newest bases. Transactions go with the last base
// before them.
//
// +kubebuilder:validation:XValidation:rule="!(has(self.policy) && self.policy == 'Retain') || !(has(self.days) || has(self.bases))",message="retention.policy Retain deletes nothing; remove days and bases, or the policy"
type BackupRetention struct {
	// policy is Delete, or Retain to delete nothing and leave that to the rules of the
	// bucket. Defaults to Delete.
	// +optional
	// +kubebuilder:validation:Enum=Delete;Retain
	Policy string `json:"policy,omitempty"`

	// days is how far back every moment can be restored. Defaults to 14.
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=36500
	Days int32 `json:"days,omitempty"`

	// bases is how many of the newest bases are kept, however old. Defaults to 3.
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=10000
	Bases int32 `json:"bases,omitempty"`
}

// RetainBackups is the policy of a [BackupRetention] that deletes nothing.
const RetainBackups = "Retain"

// Verification says when a backup is put to the test.
type Verification struct {
	// schedule says when. The first base is tested at once. Defaults to "0 4 * * 0",
	// every Sunday.
	// +optional
	Schedule Schedule `json:"schedule,omitempty"`
}

// Store is where backups are kept. Many ensembles can share one.
//
// +kubebuilder:validation:MinProperties=1
// +kubebuilder:validation:XValidation:rule="has(self.s3) != has(self.claim)",message="a store is either s3 or claim; write one of the two"
type Store struct {
	// s3 is a bucket of Amazon S3, or of any server that speaks its protocol.
	// +optional
	S3 *S3Store `json:"s3,omitempty"`

	// claim is a volume, such as one of NFS.
	// +optional
	Claim *ClaimStore `json:"claim,omitempty"`
}

// S3Store is a bucket.
type S3Store struct {
	// bucket is its name. It must exist.
	// +required
	// +kubebuilder:validation:MinLength=3
	// +kubebuilder:validation:MaxLength=255
	// +kubebuilder:validation:XValidation:rule="self.matches('^[-._0-9A-Za-z]+$')",message="bucket is a name alone, without s3:// or a path; write a path as prefix"
	Bucket string `json:"bucket,omitempty"`

	// prefix is a path before all names, such as prod/eu. Defaults to none.
	// +optional
	// +kubebuilder:validation:MaxLength=256
	// +kubebuilder:validation:XValidation:rule="self.matches('^([-_0-9A-Za-z][-._0-9A-Za-z]*(/|$))*$')",message="prefix must be a path such as prod/eu; use letters, digits, '-', '_' and '.', and begin no part with '/' or '.'"
	Prefix string `json:"prefix,omitempty"`

	// endpoint is the address of the server, such as https://s3.example.com. Defaults
	// to that of Amazon in the region.
	// +optional
	// +kubebuilder:validation:MaxLength=512
	// +kubebuilder:validation:XValidation:rule="self.matches('^https?://[^/@?#[:space:]]+/?$')",message="endpoint must be https:// or http:// and a host, such as https://s3.example.com:9000; credentials belong into credentialsSecret"
	Endpoint string `json:"endpoint,omitempty"`

	// region is that of the bucket. Defaults to us-east-1.
	// +optional
	// +kubebuilder:validation:MaxLength=64
	Region string `json:"region,omitempty"`

	// pathStyle has the bucket named in the path and not in the host name, as most
	// servers but Amazon's need it. Defaults to false.
	// +optional
	PathStyle bool `json:"pathStyle,omitempty"`

	// credentialsSecret names a Secret with the keys accessKeyId and secretAccessKey, and
	// sessionToken where there is one. The operator never reads it. Defaults to the
	// identity of the Pod or of its node.
	// +optional
	// +kubebuilder:validation:MaxLength=253
	CredentialsSecret string `json:"credentialsSecret,omitempty"`

	// caSecret names a Secret whose key ca.crt has the authorities of the server's
	// certificate. Defaults to the public ones.
	// +optional
	// +kubebuilder:validation:MaxLength=253
	CASecret string `json:"caSecret,omitempty"`
}

// ClaimStore is a volume.
type ClaimStore struct {
	// name is that of a PersistentVolumeClaim of the namespace, which you make and keep.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Name string `json:"name,omitempty"`
}
