---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: zookeeperbackups.zkensemble.dev
spec:
  group: zkensemble.dev
  names:
    kind: ZooKeeperBackup
    listKind: ZooKeeperBackupList
    plural: zookeeperbackups
    shortNames:
    - zkb
    singular: zookeeperbackup
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.ensemble
      name: Ensemble
      type: string
    - jsonPath: .status.conditions[?(@.type=="Complete")].reason
      name: Status
      type: string
    - jsonPath: .status.conditions[?(@.type=="Verified")].status
      name: Verified
      type: string
    - jsonPath: .status.zxid
      name: Zxid
      type: string
    - jsonPath: .status.time
      name: Time
      type: string
    - jsonPath: .status.bytes
      name: Bytes
      type: integer
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    - jsonPath: .status.path
      name: Path
      priority: 1
      type: string
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: |-
          ZooKeeperBackup represents one base backup in an ensemble's backup store: a full copy of
          the data at one transaction. Create one to take an on-demand backup with that name. The
          operator creates one for each scheduled backup, and deletes the object when retention
          deletes the backup. Deleting the object does not delete the backup from the store. If a
          name is used again, a new backup is taken, and the name refers to that one.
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
            description: spec specifies the ensemble to back up.
            properties:
              ensemble:
                description: |-
                  ensemble is the name of a ZooKeeperEnsemble in the same namespace that has spec.backup.
                  Immutable.
                maxLength: 40
                minLength: 1
                type: string
                x-kubernetes-validations:
                - message: 'ensemble cannot change: a backup belongs to one ensemble;
                    create another ZooKeeperBackup'
                  rule: self == oldSelf
            required:
            - ensemble
            type: object
          status:
            default:
              conditions:
              - lastTransitionTime: "1970-01-01T00:00:00Z"
                message: Waiting for the operator
                reason: Pending
                status: "True"
                type: Reconciling
            description: status is the observed state of the backup.
            properties:
              bytes:
                description: bytes is the size of the backup file.
                format: int64
                minimum: 0
                type: integer
              conditions:
                description: |-
                  conditions are Complete, Reconciling while the backup is pending, Stalled if it is lost,
                  and Verified once it has been tested.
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
              ensembleUID:
                description: |-
                  ensembleUID is the UID of the ensemble, which distinguishes it from other ensembles that
                  had the same name.
                maxLength: 36
                type: string
              path:
                description: |-
                  path is the location of the backup file in the store. "kubectl zk restore -f" accepts
                  this file.
                maxLength: 1024
                type: string
              time:
                description: time is the timestamp of the last transaction in the
                  backup.
                format: date-time
                type: string
              verificationTime:
                description: verificationTime is when the last verification of the
                  backup finished.
                format: date-time
                type: string
              zxid:
                description: zxid is the ID of the last transaction in the backup.
                maxLength: 18
                type: string
            type: object
        required:
        - spec
        type: object
        x-kubernetes-validations:
        - message: 'metadata.name is longer than 63 characters: it becomes part of
            a file name in the backup store; use a shorter name'
          rule: size(self.metadata.name) <= 63
    served: true
    storage: true
    subresources:
      status: {}
