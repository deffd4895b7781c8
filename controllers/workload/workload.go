// Package workload builds the Kubernetes objects of an ensemble.
//
// Deprecated: Use package controllers/ensemble/workload.
package workload

import (
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	appsv1ac "k8s.io/client-go/applyconfigurations/apps/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/zkconfig"
)

// Names and defaults in the objects.
const (
	OperatorLabel           = workload.OperatorLabel
	OperatorName            = workload.OperatorName
	ServerContainer         = workload.ServerContainer
	AgentContainer          = workload.AgentContainer
	DataVolume              = workload.DataVolume
	LogVolume               = workload.LogVolume
	DefaultVolumeSize       = workload.DefaultVolumeSize
	SuperuserHashAnnotation = workload.SuperuserHashAnnotation
	SuperuserPasswordKey    = workload.SuperuserPasswordKey
)

// Keys of the records and of the superuser Secret.
const (
	FormationStateKey   = agentapi.FormationStateKey
	FormationServersKey = agentapi.FormationServersKey
	MembershipKey       = agentapi.MembershipKey
	SuperuserDigestKey  = agentapi.Digest
)

// FormationState is the state of the formation record.
type FormationState = agentapi.FormationState

// Values of [FormationState].
const (
	FormationOpen   = agentapi.FormationOpen
	FormationClosed = agentapi.FormationClosed
)

// Input is everything that the objects depend on.
type Input = workload.Input

// Objects are the objects of one ensemble.
type Objects = workload.Objects

// Superuser is the credential of the operator.
type Superuser = workload.Superuser

// Build returns the objects of an ensemble.
func Build(in Input) (Objects, error) {
	return workload.Build(in)
}

// CheckConfigChange rejects properties that cannot follow those of a live ConfigMap.
func CheckConfigChange(live *corev1.ConfigMap, e *v1alpha1.ZooKeeperEnsemble) error {
	return workload.ConfigOf(e).CheckChange(live)
}

// CheckVersion rejects a version that cannot follow the running ones.
func CheckVersion(from []string, to string) error {
	return workload.CheckVersion(from, to)
}

// ClaimSize is the specified size of a volume.
func ClaimSize(e *v1alpha1.ZooKeeperEnsemble, volume string) resource.Quantity {
	return workload.ClaimSize(e, volume)
}

// ConfigMapOf names the ConfigMap that a StatefulSet mounts.
func ConfigMapOf(live *appsv1.StatefulSet) string {
	return workload.ConfigMapOf(live)
}

// ConfigMapOfPod names the ConfigMap that a Pod mounts.
func ConfigMapOfPod(pod *corev1.Pod) string {
	return workload.ConfigMapOfPod(pod)
}

// ConfigName names the ConfigMap with a zoo.cfg.
func ConfigName(ensemble, hash string) string {
	return workload.ConfigName(ensemble, hash)
}

// DataClaimName names the PVC of a voter's data volume.
func DataClaimName(ensemble string, ordinal int32) string {
	return DataVolume + "-" + PodName(ensemble, ordinal)
}

// LogClaimName names the PVC of a voter's log volume.
func LogClaimName(ensemble string, ordinal int32) string {
	return LogVolume + "-" + PodName(ensemble, ordinal)
}

// ObserverDataClaimName names the PVC of an observer's data volume.
func ObserverDataClaimName(ensemble string, ordinal int32) string {
	return DataVolume + "-" + ObserverPodName(ensemble, ordinal)
}

// ObserverLogClaimName names the PVC of an observer's log volume.
func ObserverLogClaimName(ensemble string, ordinal int32) string {
	return LogVolume + "-" + ObserverPodName(ensemble, ordinal)
}

// EnsembleSelector selects all members.
func EnsembleSelector(ensemble string) map[string]string {
	return workload.EnsembleSelector(ensemble)
}

// Selector selects the voters.
func Selector(ensemble string) map[string]string {
	return workload.Selector(ensemble)
}

// ObserverSelector selects the observers.
func ObserverSelector(ensemble string) map[string]string {
	return workload.ObserverSelector(ensemble)
}

// Labels are the labels of all objects of an ensemble.
func Labels(ensemble string) map[string]string {
	return workload.Labels(ensemble)
}

// ManagedLabels are the labels of all objects that the operator manages.
func ManagedLabels() map[string]string {
	return workload.ManagedLabels()
}

// FormationMembership is the initial server list.
func FormationMembership(in Input) zkconfig.Membership {
	return workload.FormationMembership(in)
}

// FormationName names the formation record.
func FormationName(ensemble string) string {
	return workload.FormationName(ensemble)
}

// FormationRecord is the ConfigMap with the initial server list.
func FormationRecord(e *v1alpha1.ZooKeeperEnsemble, state FormationState, initial zkconfig.Membership) *corev1.ConfigMap {
	return workload.FormationRecord(e, state, initial)
}

// HostSuffix is what follows the Pod's name in the host name of a member.
func HostSuffix(in Input) string {
	return workload.HostSuffix(in)
}

// JoiningServers are the server lines of new members.
func JoiningServers(in Input, observer bool, ordinals []int32) []zkconfig.Server {
	return workload.JoiningServers(in, observer, ordinals)
}

// MembersName names the members record.
func MembersName(ensemble string) string {
	return workload.MembersName(ensemble)
}

// MembersRecord is the ConfigMap with the committed membership.
func MembersRecord(e *v1alpha1.ZooKeeperEnsemble, committed zkconfig.Membership) *corev1.ConfigMap {
	return workload.MembersRecord(e, committed)
}

// VoterID is the server id of a voter when spec.firstServerID is not set.
func VoterID(ordinal int32) int64 {
	return workload.VoterID(&v1alpha1.ZooKeeperEnsemble{}, ordinal)
}

// ObserverID is the server id of an observer when spec.firstServerID is not set.
func ObserverID(ordinal int32) int64 {
	return workload.ObserverID(&v1alpha1.ZooKeeperEnsemble{}, ordinal)
}

// PodName names the Pod of a voter.
func PodName(ensemble string, ordinal int32) string {
	return workload.PodName(ensemble, ordinal)
}

// ObserverPodName names the Pod of an observer.
func ObserverPodName(ensemble string, ordinal int32) string {
	return workload.ObserverPodName(ensemble, ordinal)
}

// ObserversName names the StatefulSet of the observers.
func ObserversName(ensemble string) string {
	return workload.ObserversName(ensemble)
}

// Properties is the zoo.cfg of an ensemble.
func Properties(e *v1alpha1.ZooKeeperEnsemble) zkconfig.Properties {
	return workload.ConfigOf(e).Properties
}

// ServersServiceName names the headless Service.
func ServersServiceName(ensemble string) string {
	return workload.ServersServiceName(ensemble)
}

// NewSuperuser returns a superuser with a random password.
func NewSuperuser() Superuser {
	return workload.NewSuperuser()
}

// SuperuserHash identifies a superuser digest.
func SuperuserHash(digest string) string {
	return workload.SuperuserHash(digest)
}

// SuperuserName names the superuser Secret.
func SuperuserName(ensemble string) string {
	return workload.SuperuserName(ensemble)
}

// SuperuserSecret is the Secret of a superuser.
func SuperuserSecret(e *v1alpha1.ZooKeeperEnsemble, su Superuser) *corev1.Secret {
	return workload.SuperuserSecret(e, su)
}

// VersionOf is the ZooKeeper version of a StatefulSet.
func VersionOf(live *appsv1.StatefulSet) string {
	return workload.VersionOf(live)
}

// Warnings are the warnings about a spec.
func Warnings(e *v1alpha1.ZooKeeperEnsemble) []string {
	return workload.ConfigOf(e).Warnings()
}

// Withhold keeps the live Pod template in a desired StatefulSet.
func Withhold(desired *appsv1ac.StatefulSetApplyConfiguration, live *appsv1.StatefulSet) (*appsv1ac.StatefulSetApplyConfiguration, bool, error) {
	return workload.Withhold(desired, live)
}
