---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: zookeeperrestores.zkensemble.dev
spec:
  group: zkensemble.dev
  names:
    kind: ZooKeeperRestore
    listKind: ZooKeeperRestoreList
    plural: zookeeperrestores
    shortNames:
    - zkr
    singular: zookeeperrestore
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.ensemble
      name: Ensemble
      type: string
    - jsonPath: .status.conditions[?(@.type=="Complete")].reason
      name: Status
      type: string
    - jsonPath: .status.source.target.zxid
      name: Zxid
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    - jsonPath: .status.conditions[?(@.type=="Complete")].message
      name: Activity
      priority: 1
      type: string
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: |-
          ZooKeeperRestore is a one-time, in-place restore that replaces all data of an existing
          ensemble with a backup. All members are stopped and all client sessions are lost. The
          previous data is moved aside and stays on the volumes. Deleting the object cancels the
          restore only if the members have not been stopped yet.
        properties:
          apiVersion:
            description: |-
              APIVersion defines the versioned schema of this representation of an object.
              Servers should convert recognized schemas to the latest internal value, and
              may reject unrecognized values.
              More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#resources
            type: string
          kind:
            description: |-
              Kind is a string value representing the REST resource this object represents.
              Servers may infer this from the endpoint the client submits requests to.
              Cannot be updated.
              In CamelCase.
              More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#types-kinds
            type: string
          metadata:
            type: object
          spec:
            description: spec specifies the ensemble and the backup to restore. Immutable.
            properties:
              archive:
                description: |-
                  archive selects the backup to restore when from is Archive. It is downloaded and
                  verified in full before any member is stopped. The ensemble must have spec.backup.
                properties:
                  base:
                    description: |-
                      base is the base backup to start from, given as the name of its ZooKeeperBackup.
                      Defaults to the latest base backup before the target.
                    maxLength: 253
                    type: string
                    x-kubernetes-validations:
                    - message: base must be the name of a ZooKeeperBackup; list them
                        with kubectl get zkb
                      rule: self.matches('^[a-z0-9][-.a-z0-9]*$')
                  ensemble:
                    description: ensemble identifies the ensemble that was backed
                      up. It does not need to exist anymore.
                    properties:
                      name:
                        description: name is the name of the ensemble that was backed
                          up.
                        maxLength: 40
                        minLength: 1
                        type: string
                        x-kubernetes-validations:
                        - message: name must be the name of an ensemble; set namespace
                            and uid in their own fields
                          rule: self.matches('^[a-z][-a-z0-9]*$')
                      namespace:
                        description: |-
                          namespace is the namespace of the ensemble that was backed up. Defaults to the namespace
                          of this object.
                        maxLength: 63
                        type: string
                        x-kubernetes-validations:
                        - message: namespace must be a valid namespace name; use lowercase
                            letters, digits and '-'
                          rule: self.matches('^[a-z0-9][-a-z0-9]*$')
                      uid:
                        description: |-
                          uid is the metadata.uid of the ensemble, or its first eight characters. Required if the
                          store contains several ensembles with the same name.
                        maxLength: 36
                        type: string
                        x-kubernetes-validations:
                        - message: uid must be the metadata.uid of the ensemble; use
                            the full UID, or its first eight characters in quotes
                          rule: self.matches('^[0-9a-f]{8}(-[-0-9a-f]{27})?$')
                    required:
                    - name
                    type: object
                  identitySecret:
                    description: |-
                      identitySecret is the name of the Secret whose "identity" key decrypts the backup.
                      Defaults to spec.backup.encryption.identitySecret.
                    maxLength: 253
                    type: string
                    x-kubernetes-validations:
                    - message: identitySecret must be the name of a Secret; store
                        the private key in that Secret under the key 'identity'
                      rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                  store:
                    description: store is the bucket or PVC to restore from. Defaults
                      to spec.backup.store.
                    minProperties: 1
                    properties:
                      azure:
                        description: azure stores backups in Azure Blob Storage.
                        properties:
                          account:
                            description: account is the name of the storage account.
                            maxLength: 24
                            minLength: 3
                            type: string
                            x-kubernetes-validations:
                            - message: account must be a storage account name of lowercase
                                letters and digits; put a URL in endpoint
                              rule: self.matches('^[0-9a-z]+$')
                          caSecret:
                            description: |-
                              caSecret is the name of a Secret whose "ca.crt" key contains CA certificates to trust in
                              addition to the public CAs.
                            maxLength: 253
                            type: string
                          container:
                            description: container is the name of an existing container.
                            maxLength: 63
                            minLength: 3
                            type: string
                            x-kubernetes-validations:
                            - message: container must be a name of lowercase letters,
                                digits and single hyphens; put the path in prefix
                              rule: self.matches('^[0-9a-z]+(-[0-9a-z]+)*$')
                          credentialsSecret:
                            description: |-
                              credentialsSecret is the name of a Secret with the key accountKey or sasToken. The
                              operator never reads it. Defaults to the Pod's workload identity.
                            maxLength: 253
                            type: string
                          endpoint:
                            description: |-
                              endpoint is the URL of the account's Blob service, without the container. Defaults to
                              https://ACCOUNT.blob.core.windows.net.
                            maxLength: 512
                            type: string
                            x-kubernetes-validations:
                            - message: endpoint must be https:// or http:// followed
                                by a host and, for an emulator, the account; put a
                                SAS token in credentialsSecret
                              rule: self.matches('^https?://[^/@?#[:space:]]+(/[0-9a-z]+)?/?$')
                          prefix:
                            description: prefix is a path prepended to all object
                              keys, such as prod/eu. Defaults to no prefix.
                            maxLength: 256
                            type: string
                            x-kubernetes-validations:
                            - message: prefix must be a path such as prod/eu; use
                                letters, digits, '-', '_' and '.', and do not start
                                a segment with '/' or '.'
                              rule: self.matches('^([-_0-9A-Za-z][-._0-9A-Za-z]*(/|$))*$')
                        required:
                        - account
                        - container
                        type: object
                      claim:
                        description: claim stores backups on a PVC, such as an NFS
                          volume.
                        properties:
                          name:
                            description: |-
                              name is the name of a PersistentVolumeClaim in the same namespace. The operator does not
                              create or delete it.
                            maxLength: 253
                            minLength: 1
                            type: string
                        required:
                        - name
                        type: object
                      gcs:
                        description: gcs stores backups in Google Cloud Storage.
                        properties:
                          bucket:
                            description: bucket is the name of an existing bucket.
                            maxLength: 222
                            minLength: 3
                            type: string
                            x-kubernetes-validations:
                            - message: bucket must be a lowercase bucket name, without
                                gs:// or a path; put the path in prefix
                              rule: self.matches('^[-._0-9a-z]+$')
                          caSecret:
                            description: |-
                              caSecret is the name of a Secret whose "ca.crt" key contains CA certificates to trust in
                              addition to the public CAs.
                            maxLength: 253
                            type: string
                          credentialsSecret:
                            description: |-
                              credentialsSecret is the name of a Secret whose "credentials.json" key contains a service
                              account key. The operator never reads it. Defaults to the Pod's workload identity.
                            maxLength: 253
                            type: string
                          endpoint:
                            description: |-
                              endpoint is the URL of a regional or private endpoint. Defaults to
                              https://storage.googleapis.com.
                            maxLength: 512
                            type: string
                            x-kubernetes-validations:
                            - message: endpoint must be https:// or http:// followed
                                by a host; remove any path, and put credentials in
                                credentialsSecret
                              rule: self.matches('^https?://[^/@?#[:space:]]+/?$')
                          prefix:
                            description: prefix is a path prepended to all object
                              keys, such as prod/eu. Defaults to no prefix.
                            maxLength: 256
                            type: string
                            x-kubernetes-validations:
                            - message: prefix must be a path such as prod/eu; use
                                letters, digits, '-', '_' and '.', and do not start
                                a segment with '/' or '.'
                              rule: self.matches('^([-_0-9A-Za-z][-._0-9A-Za-z]*(/|$))*$')
                        required:
                        - bucket
                        type: object
                      s3:
                        description: s3 stores backups in Amazon S3 or S3-compatible
                          object storage.
                        properties:
                          bucket:
                            description: bucket is the name of an existing bucket.
                            maxLength: 255
                            minLength: 3
                            type: string
                            x-kubernetes-validations:
                            - message: bucket must be a bucket name, without s3://
                                or a path; put the path in prefix
                              rule: self.matches('^[-._0-9A-Za-z]+$')
                          caSecret:
                            description: |-
                              caSecret is the name of a Secret whose "ca.crt" key contains CA certificates to trust in
                              addition to the public CAs.
                            maxLength: 253
                            type: string
                          credentialsSecret:
                            description: |-
                              credentialsSecret is the name of a Secret with the keys accessKeyId, secretAccessKey
                              and, optionally, sessionToken. The operator never reads it. Defaults to the Pod's
                              workload identity or the node's role.
                            maxLength: 253
                            type: string
                          endpoint:
                            description: |-
                              endpoint is the URL of the S3 server, such as https://s3.example.com. Defaults to the
                              Amazon S3 endpoint of the region.
                            maxLength: 512
                            type: string
                            x-kubernetes-validations:
                            - message: endpoint must be https:// or http:// followed
                                by a host, such as https://s3.example.com:9000; put
                                credentials in credentialsSecret
                              rule: self.matches('^https?://[^/@?#[:space:]]+/?$')
                          kmsKeyID:
                            description: |-
                              kmsKeyID is the ID, alias or ARN of the KMS key for server-side encryption (SSE-KMS) of
                              new objects. Defaults to the bucket's default encryption.
                            maxLength: 2048
                            type: string
                            x-kubernetes-validations:
                            - message: kmsKeyID must be a key ID, alias or ARN; remove
                                spaces and line breaks
                              rule: self.matches('^[!-~]*$')
                          pathStyle:
                            description: |-
                              pathStyle puts the bucket name in the URL path instead of the host name. Most
                              S3-compatible servers require it. Defaults to false.
                            type: boolean
                          prefix:
                            description: prefix is a path prepended to all object
                              keys, such as prod/eu. Defaults to no prefix.
                            maxLength: 256
                            type: string
                            x-kubernetes-validations:
                            - message: prefix must be a path such as prod/eu; use
                                letters, digits, '-', '_' and '.', and do not start
                                a segment with '/' or '.'
                              rule: self.matches('^([-_0-9A-Za-z][-._0-9A-Za-z]*(/|$))*$')
                          region:
                            description: region is the region of the bucket. Defaults
                              to us-east-1.
                            maxLength: 64
                            type: string
                        required:
                        - bucket
                        type: object
                    type: object
                    x-kubernetes-validations:
                    - message: a store has one location; set exactly one of s3, gcs,
                        azure and claim
                      rule: '[has(self.s3), has(self.gcs), has(self.azure), has(self.claim)].exists_one(set,
                        set)'
                  target:
                    description: |-
                      target is the last transaction to restore, for point-in-time recovery. Defaults to the
                      last transaction of base if base is set, and to the last transaction in the store
                      otherwise.
                    properties:
                      time:
                        description: |-
                          time selects the last transaction at or before this time, according to the leader's
                          clock. Use RFC 3339 format with whole seconds, such as "2026-11-26T14:02:11Z".
                        format: date-time
                        pattern: ^2\d{3}-\d\d-\d\dT([01]\d|2[0-3]):[0-5]\d:[0-5]\d(Z|[+-]([01]\d|2[0-3]):[0-5]\d)$
                        type: string
                      zxid:
                        description: zxid is a transaction ID as a quoted string,
                          such as "0x500000007".
                        maxLength: 18
                        type: string
                        x-kubernetes-validations:
                        - message: zxid must be 0x followed by lowercase hexadecimal
                            digits, in quotes, such as '0x500000007'
                          rule: self.matches('^0x[0-9a-f]+$')
                    type: object
                    x-kubernetes-validations:
                    - message: zxid and time are mutually exclusive; remove one of
                        the two
                      rule: '!(has(self.zxid) && has(self.time))'
                required:
                - ensemble
                type: object
              confirm:
                description: |-
                  confirm identifies the data to replace: the ensemble's metadata.uid, a slash, and its
                  status.life (0 if absent). It ensures that the manifest has no effect if it is applied
                  again or in another cluster. With Manual, the backup is only downloaded and verified,
                  until the annotation zkensemble.dev/confirm has that value.
                maxLength: 64
                minLength: 1
                type: string
              ensemble:
                description: ensemble is the name of a ZooKeeperEnsemble in the same
                  namespace.
                maxLength: 40
                minLength: 1
                type: string
              from:
                description: |-
                  from is Archive to restore from a backup store, or Backup to restore from a backup file.
                  With Backup, the first member waits until "kubectl zk restore" uploads the file.
                enum:
                - Nothing
                - Backup
                - Archive
                type: string
            required:
            - confirm
            - ensemble
            - from
            type: object
            x-kubernetes-validations:
            - message: 'spec cannot change: a restore runs only once; delete this
                ZooKeeperRestore and create another'
              rule: self == oldSelf
            - message: 'archive and from: Archive require each other; set both, or
                set from: Backup without archive'
              rule: (self.from == 'Archive') == has(self.archive)
            - message: 'from: Nothing is not valid for a restore; use Archive or Backup'
              rule: self.from != 'Nothing'
          status:
            default:
              conditions:
              - lastTransitionTime: "1970-01-01T00:00:00Z"
                message: Waiting for the operator
                reason: Pending
                status: "True"
                type: Reconciling
            description: status is the observed progress of the restore.
            properties:
              candidates:
                description: |-
                  candidates are the most recent archives that match spec.archive, if there are several.
                  Select one with archive.ensemble.uid in a new ZooKeeperRestore.
                items:
                  description: RestoreCandidate is the archive of one of several ensembles
                    that had the same name.
                  properties:
                    storedBytes:
                      description: storedBytes is the compressed size of its newest
                        base backup and the later transactions.
                      format: int64
                      minimum: 1
                      type: integer
                    time:
                      description: time is the time of its last archived transaction.
                      format: date-time
                      type: string
                    uid:
                      description: uid is the start of that ensemble's metadata.uid.
                      maxLength: 1024
                      minLength: 1
                      type: string
                  required:
                  - uid
                  type: object
                maxItems: 10
                type: array
                x-kubernetes-list-type: atomic
              conditions:
                description: |-
                  conditions are Complete, Reconciling and Stalled. Blocked is present while a Job cannot
                  make progress.
                items:
                  description: Condition contains details for one aspect of the current
                    state of this API Resource.
                  properties:
                    lastTransitionTime:
                      description: |-
                        lastTransitionTime is the last time the condition transitioned from one status to another.
                        This should be when the underlying condition changed.  If that is not known, then using the time when the API field changed is acceptable.
                      format: date-time
                      type: string
                    message:
                      description: |-
                        message is a human readable message indicating details about the transition.
                        This may be an empty string.
                      maxLength: 32768
                      type: string
                    observedGeneration:
                      description: |-
                        observedGeneration represents the .metadata.generation that the condition was set based upon.
                        For instance, if .metadata.generation is currently 12, but the .status.conditions[x].observedGeneration is 9, the condition is out of date
                        with respect to the current state of the instance.
                      format: int64
                      minimum: 0
                      type: integer
                    reason:
                      description: |-
                        reason contains a programmatic identifier indicating the reason for the condition's last transition.
                        Producers of specific condition types may define expected values and meanings for this field,
                        and whether the values are considered a guaranteed API.
                        The value should be a CamelCase string.
                        This field may not be empty.
                      maxLength: 1024
                      minLength: 1
                      pattern: ^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$
                      type: string
                    status:
                      description: status of the condition, one of True, False, Unknown.
                      enum:
                      - "True"
                      - "False"
                      - Unknown
                      type: string
                    type:
                      description: type of condition in CamelCase or in foo.example.com/CamelCase.
                      maxLength: 316
                      pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])$
                      type: string
                  required:
                  - lastTransitionTime
                  - message
                  - reason
                  - status
                  - type
                  type: object
                maxItems: 8
                type: array
                x-kubernetes-list-map-keys:
                - type
                x-kubernetes-list-type: map
              life:
                description: |-
                  life is the ensemble's data generation (status.life) after this restore. It is absent
                  until that generation starts.
                format: int32
                minimum: 1
                maximum: 2147483647
                type: integer
              size:
                description: |-
                  size is the size of the data to restore. No member is stopped if it does not fit the
                  members' volumes or heap.
                properties:
                  largestRecordBytes:
                    description: largestRecordBytes is the size of the largest transaction
                      or znode.
                    format: int64
                    minimum: 1
                    type: integer
                  logBytes:
                    description: logBytes is the size of the transaction logs sent
                      to the first member.
                    format: int64
                    minimum: 1
                    type: integer
                  nodes:
                    description: nodes is the number of znodes to restore.
                    format: int64
                    minimum: 1
                    type: integer
                  snapshotBytes:
                    description: snapshotBytes is the size of the snapshot sent to
                      the first member.
                    format: int64
                    minimum: 1
                    type: integer
                  treeBytes:
                    description: treeBytes is the total size of the znodes' paths
                      and data.
                    format: int64
                    minimum: 1
                    type: integer
                  ttlNodes:
                    description: ttlNodes is the number of TTL znodes, which require
                      extendedTypesEnabled.
                    format: int64
                    minimum: 1
                    type: integer
                type: object
              source:
                description: source is the exact recovery point that spec.archive
                  resolved to when it was verified.
                properties:
                  base:
                    description: |-
                      base is the base backup to start from, given as the name of its ZooKeeperBackup.
                      Defaults to the latest base backup before the target.
                    maxLength: 253
                    type: string
                    x-kubernetes-validations:
                    - message: base must be the name of a ZooKeeperBackup; list them
                        with kubectl get zkb
                      rule: self.matches('^[a-z0-9][-.a-z0-9]*$')
                  ensemble:
                    description: ensemble identifies the ensemble that was backed
                      up. It does not need to exist anymore.
                    properties:
                      name:
                        description: name is the name of the ensemble that was backed
                          up.
                        maxLength: 40
                        minLength: 1
                        type: string
                        x-kubernetes-validations:
                        - message: name must be the name of an ensemble; set namespace
                            and uid in their own fields
                          rule: self.matches('^[a-z][-a-z0-9]*$')
                      namespace:
                        description: |-
                          namespace is the namespace of the ensemble that was backed up. Defaults to the namespace
                          of this object.
                        maxLength: 63
                        type: string
                        x-kubernetes-validations:
                        - message: namespace must be a valid namespace name; use lowercase
                            letters, digits and '-'
                          rule: self.matches('^[a-z0-9][-a-z0-9]*$')
                      uid:
                        description: |-
                          uid is the metadata.uid of the ensemble, or its first eight characters. Required if the
                          store contains several ensembles with the same name.
                        maxLength: 36
                        type: string
                        x-kubernetes-validations:
                        - message: uid must be the metadata.uid of the ensemble; use
                            the full UID, or its first eight characters in quotes
                          rule: self.matches('^[0-9a-f]{8}(-[-0-9a-f]{27})?$')
                    required:
                    - name
                    type: object
                  identitySecret:
                    description: |-
                      identitySecret is the name of the Secret whose "identity" key decrypts the backup.
                      Defaults to spec.backup.encryption.identitySecret.
                    maxLength: 253
                    type: string
                    x-kubernetes-validations:
                    - message: identitySecret must be the name of a Secret; store
                        the private key in that Secret under the key 'identity'
                      rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                  store:
                    description: store is the bucket or PVC to restore from. Defaults
                      to spec.backup.store.
                    minProperties: 1
                    properties:
                      azure:
                        description: azure stores backups in Azure Blob Storage.
                        properties:
                          account:
                            description: account is the name of the storage account.
                            maxLength: 24
                            minLength: 3
                            type: string
                            x-kubernetes-validations:
                            - message: account must be a storage account name of lowercase
                                letters and digits; put a URL in endpoint
                              rule: self.matches('^[0-9a-z]+$')
                          caSecret:
                            description: |-
                              caSecret is the name of a Secret whose "ca.crt" key contains CA certificates to trust in
                              addition to the public CAs.
                            maxLength: 253
                            type: string
                          container:
                            description: container is the name of an existing container.
                            maxLength: 63
                            minLength: 3
                            type: string
                            x-kubernetes-validations:
                            - message: container must be a name of lowercase letters,
                                digits and single hyphens; put the path in prefix
                              rule: self.matches('^[0-9a-z]+(-[0-9a-z]+)*$')
                          credentialsSecret:
                            description: |-
                              credentialsSecret is the name of a Secret with the key accountKey or sasToken. The
                              operator never reads it. Defaults to the Pod's workload identity.
                            maxLength: 253
                            type: string
                          endpoint:
                            description: |-
                              endpoint is the URL of the account's Blob service, without the container. Defaults to
                              https://ACCOUNT.blob.core.windows.net.
                            maxLength: 512
                            type: string
                            x-kubernetes-validations:
                            - message: endpoint must be https:// or http:// followed
                                by a host and, for an emulator, the account; put a
                                SAS token in credentialsSecret
                              rule: self.matches('^https?://[^/@?#[:space:]]+(/[0-9a-z]+)?/?$')
                          prefix:
                            description: prefix is a path prepended to all object
                              keys, such as prod/eu. Defaults to no prefix.
                            maxLength: 256
                            type: string
                            x-kubernetes-validations:
                            - message: prefix must be a path such as prod/eu; use
                                letters, digits, '-', '_' and '.', and do not start
                                a segment with '/' or '.'
                              rule: self.matches('^([-_0-9A-Za-z][-._0-9A-Za-z]*(/|$))*$')
                        required:
                        - account
                        - container
                        type: object
                      claim:
                        description: claim stores backups on a PVC, such as an NFS
                          volume.
                        properties:
                          name:
                            description: |-
                              name is the name of a PersistentVolumeClaim in the same namespace. The operator does not
                              create or delete it.
                            maxLength: 253
                            minLength: 1
                            type: string
                        required:
                        - name
                        type: object
                      gcs:
                        description: gcs stores backups in Google Cloud Storage.
                        properties:
                          bucket:
                            description: bucket is the name of an existing bucket.
                            maxLength: 222
                            minLength: 3
                            type: string
                            x-kubernetes-validations:
                            - message: bucket must be a lowercase bucket name, without
                                gs:// or a path; put the path in prefix
                              rule: self.matches('^[-._0-9a-z]+$')
                          caSecret:
                            description: |-
                              caSecret is the name of a Secret whose "ca.crt" key contains CA certificates to trust in
                              addition to the public CAs.
                            maxLength: 253
                            type: string
                          credentialsSecret:
                            description: |-
                              credentialsSecret is the name of a Secret whose "credentials.json" key contains a service
                              account key. The operator never reads it. Defaults to the Pod's workload identity.
                            maxLength: 253
                            type: string
                          endpoint:
                            description: |-
                              endpoint is the URL of a regional or private endpoint. Defaults to
                              https://storage.googleapis.com.
                            maxLength: 512
                            type: string
                            x-kubernetes-validations:
                            - message: endpoint must be https:// or http:// followed
                                by a host; remove any path, and put credentials in
                                credentialsSecret
                              rule: self.matches('^https?://[^/@?#[:space:]]+/?$')
                          prefix:
                            description: prefix is a path prepended to all object
                              keys, such as prod/eu. Defaults to no prefix.
                            maxLength: 256
                            type: string
                            x-kubernetes-validations:
                            - message: prefix must be a path such as prod/eu; use
                                letters, digits, '-', '_' and '.', and do not start
                                a segment with '/' or '.'
                              rule: self.matches('^([-_0-9A-Za-z][-._0-9A-Za-z]*(/|$))*$')
                        required:
                        - bucket
                        type: object
                      s3:
                        description: s3 stores backups in Amazon S3 or S3-compatible
                          object storage.
                        properties:
                          bucket:
                            description: bucket is the name of an existing bucket.
                            maxLength: 255
                            minLength: 3
                            type: string
                            x-kubernetes-validations:
                            - message: bucket must be a bucket name, without s3://
                                or a path; put the path in prefix
                              rule: self.matches('^[-._0-9A-Za-z]+$')
                          caSecret:
                            description: |-
                              caSecret is the name of a Secret whose "ca.crt" key contains CA certificates to trust in
                              addition to the public CAs.
                            maxLength: 253
                            type: string
                          credentialsSecret:
                            description: |-
                              credentialsSecret is the name of a Secret with the keys accessKeyId, secretAccessKey
                              and, optionally, sessionToken. The operator never reads it. Defaults to the Pod's
                              workload identity or the node's role.
                            maxLength: 253
                            type: string
                          endpoint:
                            description: |-
                              endpoint is the URL of the S3 server, such as https://s3.example.com. Defaults to the
                              Amazon S3 endpoint of the region.
                            maxLength: 512
                            type: string
                            x-kubernetes-validations:
                            - message: endpoint must be https:// or http:// followed
                                by a host, such as https://s3.example.com:9000; put
                                credentials in credentialsSecret
                              rule: self.matches('^https?://[^/@?#[:space:]]+/?$')
                          kmsKeyID:
                            description: |-
                              kmsKeyID is the ID, alias or ARN of the KMS key for server-side encryption (SSE-KMS) of
                              new objects. Defaults to the bucket's default encryption.
                            maxLength: 2048
                            type: string
                            x-kubernetes-validations:
                            - message: kmsKeyID must be a key ID, alias or ARN; remove
                                spaces and line breaks
                              rule: self.matches('^[!-~]*$')
                          pathStyle:
                            description: |-
                              pathStyle puts the bucket name in the URL path instead of the host name. Most
                              S3-compatible servers require it. Defaults to false.
                            type: boolean
                          prefix:
                            description: prefix is a path prepended to all object
                              keys, such as prod/eu. Defaults to no prefix.
                            maxLength: 256
                            type: string
                            x-kubernetes-validations:
                            - message: prefix must be a path such as prod/eu; use
                                letters, digits, '-', '_' and '.', and do not start
                                a segment with '/' or '.'
                              rule: self.matches('^([-_0-9A-Za-z][-._0-9A-Za-z]*(/|$))*$')
                          region:
                            description: region is the region of the bucket. Defaults
                              to us-east-1.
                            maxLength: 64
                            type: string
                        required:
                        - bucket
                        type: object
                    type: object
                    x-kubernetes-validations:
                    - message: a store has one location; set exactly one of s3, gcs,
                        azure and claim
                      rule: '[has(self.s3), has(self.gcs), has(self.azure), has(self.claim)].exists_one(set,
                        set)'
                  target:
                    description: |-
                      target is the last transaction to restore, for point-in-time recovery. Defaults to the
                      last transaction of base if base is set, and to the last transaction in the store
                      otherwise.
                    properties:
                      time:
                        description: |-
                          time selects the last transaction at or before this time, according to the leader's
                          clock. Use RFC 3339 format with whole seconds, such as "2026-11-26T14:02:11Z".
                        format: date-time
                        pattern: ^2\d{3}-\d\d-\d\dT([01]\d|2[0-3]):[0-5]\d:[0-5]\d(Z|[+-]([01]\d|2[0-3]):[0-5]\d)$
                        type: string
                      zxid:
                        description: zxid is a transaction ID as a quoted string,
                          such as "0x500000007".
                        maxLength: 18
                        type: string
                        x-kubernetes-validations:
                        - message: zxid must be 0x followed by lowercase hexadecimal
                            digits, in quotes, such as '0x500000007'
                          rule: self.matches('^0x[0-9a-f]+$')
                    type: object
                    x-kubernetes-validations:
                    - message: zxid and time are mutually exclusive; remove one of
                        the two
                      rule: '!(has(self.zxid) && has(self.time))'
                required:
                - ensemble
                type: object
              time:
                description: time is the time of the last transaction to restore.
                format: date-time
                type: string
            type: object
        required:
        - spec
        type: object
    served: true
    storage: true
    subresources:
      status: {}
