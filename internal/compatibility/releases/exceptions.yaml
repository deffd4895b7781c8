# Reviewed differences from a release. Each line is what a gate prints; a final * matches the
# rest of the line. What users can notice is also in docs/operations/operator-upgrade.md.

- release: fa7494f
  gate: names
  reason: e89f0bc renamed these reasons, and a condition has only one reason.
  differences:
    - reason LeaderOutdated
    - reason MemberOutdated
    - reason MembersJoining
    - reason MembersLeaving
    - reason MembersLeft
    - reason MembersWanted
    - reason NameTaken
    - reason QuorumOnOnePlace
    - reason VolumeUnwanted
    - reason VolumesDeparted

- release: fa7494f
  gate: go
  reason: The constants of renamed reasons have the new values, so that comparisons with a condition still match.
  differences:
    - 'api/v1alpha1: ReasonLeaderOutdated: value changed from "LeaderOutdated" to "RestartingLeader"'
    - 'api/v1alpha1: ReasonMemberOutdated: value changed from "MemberOutdated" to "RestartingMember"'
    - 'api/v1alpha1: ReasonMembersJoining: value changed from "MembersJoining" to "PromotingMembers"'
    - 'api/v1alpha1: ReasonMembersLeaving: value changed from "MembersLeaving" to "ScalingDown"'
    - 'api/v1alpha1: ReasonMembersLeft: value changed from "MembersLeft" to "DepartedPodsRemoved"'
    - 'api/v1alpha1: ReasonMembersWanted: value changed from "MembersWanted" to "ScalingUp"'
    - 'api/v1alpha1: ReasonNameTaken: value changed from "NameTaken" to "NameConflict"'
    - 'api/v1alpha1: ReasonQuorumOnOnePlace: value changed from "QuorumOnOnePlace" to "QuorumInOnePlace"'
    - 'api/v1alpha1: ReasonVolumeUnwanted: value changed from "VolumeUnwanted" to "DeletingDepartedVolumes"'
    - 'api/v1alpha1: ReasonVolumesDeparted: value changed from "VolumesDeparted" to "DepartedVolumesLabelled"'

- release: fa7494f
  gate: go
  reason: The field has this type in e89f0bc. Both types are assignable to each other.
  differences:
    - 'api/v1alpha1: ZooKeeperEnsembleSpec.Config: changed from map[string]string to Properties'

- release: fa7494f
  gate: names
  reason: e89f0bc renamed the label to ensemble. A second label would break vector matching in queries written for e89f0bc.
  differences:
    - metric zookeeper_ensemble_generation label name
    - metric zookeeper_ensemble_members label name
    - metric zookeeper_ensemble_observed_generation label name
    - metric zookeeper_ensemble_outdated_members label name

- release: fa7494f
  gate: crd
  reason: The values are still strings. A rule checks that instead of the type, to give a better message.
  differences:
    - 'ZooKeeperEnsemble.spec.config{}: new rule type(self) in [string]'
    - 'ZooKeeperEnsemble.spec.config{}: type changed from "string" to null'
    - 'ZooKeeperEnsemble.spec.config{}: x-kubernetes-int-or-string changed from null to true'

- release: fa7494f
  gate: crd
  reason: >-
    e89f0bc rejects settings that it manages itself or that cannot work, and names that collide with its objects.
    Its other rules are about fields that fa7494f does not have. The comparison with e89f0bc finds any later rule.
  differences:
    - 'ZooKeeperEnsemble: new rule *'
    - 'ZooKeeperEnsemble.spec: new rule *'
    - 'ZooKeeperEnsemble.spec.config: new rule *'
    - 'ZooKeeperEnsemble.spec.jvm.flags: new rule *'
    - 'ZooKeeperEnsemble.spec.network: new rule *'
    - 'ZooKeeperEnsemble.spec.pod.env: new rule *'
    - 'ZooKeeperEnsemble.spec.pod.resources: new rule *'
    - 'ZooKeeperEnsemble.spec.pod.securityContext: new rule *'

- release: e89f0bc
  gate: values
  reason: Both values still work. They have no default because the image sets the same user and group, and OpenShift assigns its own.
  differences:
    - 'zookeeper-operator.podSecurityContext.runAsGroup: removed'
    - 'zookeeper-operator.podSecurityContext.runAsUser: removed'

- release: fa7494f
  gate: crd
  reason: The rule passes when the new field is unset. Its conditional is inside a function call, which the gate cannot tell.
  differences:
    - "ZooKeeperEnsemble.spec.storage.data: new rule !has(self.autoExpandLimit) || quantity(string(self.autoExpandLimit)).compareTo(quantity(string(has(self.size) ? self.size : '10Gi'))) >= 0"
    - "ZooKeeperEnsemble.spec.storage.log: new rule !has(self.autoExpandLimit) || quantity(string(self.autoExpandLimit)).compareTo(quantity(string(has(self.size) ? self.size : '10Gi'))) >= 0"

- release: e89f0bc
  gate: crd
  reason: The rule passes when the new field is unset. Its conditional is inside a function call, which the gate cannot tell.
  differences:
    - "ZooKeeperEnsemble.spec.storage.data: new rule !has(self.autoExpandLimit) || quantity(string(self.autoExpandLimit)).compareTo(quantity(string(has(self.size) ? self.size : '10Gi'))) >= 0"
    - "ZooKeeperEnsemble.spec.storage.log: new rule !has(self.autoExpandLimit) || quantity(string(self.autoExpandLimit)).compareTo(quantity(string(has(self.size) ? self.size : '10Gi'))) >= 0"

- release: e89f0bc
  gate: crd
  reason: Without the new fields gcs and azure, the rules accept the same objects as before.
  differences:
    - 'ZooKeeperEnsemble.spec.backup.store: new rule [has(self.s3), has(self.gcs), has(self.azure), has(self.claim)].exists_one(set, set)'
    - 'ZooKeeperEnsemble.spec.bootstrap.archive.store: new rule [has(self.s3), has(self.gcs), has(self.azure), has(self.claim)].exists_one(set, set)'
    - 'ZooKeeperRestore.spec.archive.store: new rule [has(self.s3), has(self.gcs), has(self.azure), has(self.claim)].exists_one(set, set)'
    - 'ZooKeeperRestore.status.source.store: new rule [has(self.s3), has(self.gcs), has(self.azure), has(self.claim)].exists_one(set, set)'
    - 'ZooKeeperEnsemble.spec.backup: new rule !has(self.encryption) || !has(self.encryption.identitySecret) || !has(self.store.gcs) || *'
    - 'ZooKeeperEnsemble.spec.backup: new rule !has(self.encryption) || !has(self.encryption.identitySecret) || !has(self.store.azure) || *'

- release: e89f0bc
  gate: crd
  reason: Without the new field ensemble and the new value Ensemble, the rules accept the same objects as before.
  differences:
    - "ZooKeeperEnsemble.spec.bootstrap: new rule (has(self.from) && self.from == 'Ensemble') == has(self.ensemble)"
    - 'ZooKeeperEnsemble.spec.bootstrap: new rule !has(oldSelf.ensemble) || *'

- release: fa7494f
  gate: crd
  reason: The default makes Helm and kstatus wait for the operator's first status, which replaces it. No manifest is affected.
  differences:
    - 'ZooKeeperEnsemble.status: default changed from null to *'

- release: e89f0bc
  gate: crd
  reason: The default makes Helm and kstatus wait for the operator's first status, which replaces it. No manifest is affected.
  differences:
    - 'ZooKeeperBackup.status: default changed from null to *'
    - 'ZooKeeperEnsemble.status: default changed from null to *'
    - 'ZooKeeperRestore.status: default changed from null to *'

- release: "6514081"
  gate: crd
  reason: The default makes Helm and kstatus wait for the operator's first status, which replaces it. No manifest is affected.
  differences:
    - 'ZooKeeperBackup.status: default changed from null to *'
    - 'ZooKeeperEnsemble.status: default changed from null to *'
    - 'ZooKeeperRestore.status: default changed from null to *'
    - 'ZooKeeperZnode.status: default changed from null to *'

- release: 33b2af9
  gate: crd
  reason: The default makes Helm and kstatus wait for the operator's first status, which replaces it. No manifest is affected.
  differences:
    - 'ZooKeeperBackup.status: default changed from null to *'
    - 'ZooKeeperEnsemble.status: default changed from null to *'
    - 'ZooKeeperRestore.status: default changed from null to *'
    - 'ZooKeeperZnode.status: default changed from null to *'
