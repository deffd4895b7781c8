package migrate

import (
	"cmp"
	"context"
	"fmt"
	"reflect"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/internal/plugin/kube"
)

// facts is what one run knows about the migration.
type facts struct {
	request

	ensemble *v1alpha1.ZooKeeperEnsemble // nil until the manifest is applied
	record   record                      // from the ensemble's annotation
	formed   bool                        // the ensemble has a members record, so it has data
	formedAt metav1.Time                 // when that record was created

	set     *appsv1.StatefulSet // the source's; nil if it was deleted
	pods    []corev1.Pod        // the source's, by ordinal
	servers []server            // one for each Pod, or none if the step needs no inspection

	state    state
	stateMap *corev1.ConfigMap             // nil if it does not exist
	aliases  map[string]string             // the ClusterIP for each of the source's host names, if the operator provides them
	pravega  *metav1.PartialObjectMetadata // the ZookeeperCluster that owned the source, or nil

	copyPods              []corev1.Pod // of a copy that is running or was interrupted
	memberPods, otherPods []corev1.Pod

	// All objects of these kinds in the namespace.
	ensembles []v1alpha1.ZooKeeperEnsemble
	sets      []appsv1.StatefulSet
	services  []corev1.Service
	policies  []networkingv1.NetworkPolicy
	budgets   []policyv1.PodDisruptionBudget
	claims    []corev1.PersistentVolumeClaim
	// configMaps has the names of those that the ensemble needs and that exist.
	configMaps []string
}

// gather reads everything but the servers.
func gather(ctx context.Context, c *kube.Cluster, r request) (*facts, error) {
	var (
		ensembles v1alpha1.ZooKeeperEnsembleList
		sets      appsv1.StatefulSetList
		pods      corev1.PodList
		services  corev1.ServiceList
		policies  networkingv1.NetworkPolicyList
		budgets   policyv1.PodDisruptionBudgetList
		claims    corev1.PersistentVolumeClaimList
	)
	for _, list := range []client.ObjectList{&ensembles, &sets, &pods, &services, &policies, &budgets, &claims} {
		switch err := c.List(ctx, list, client.InNamespace(r.namespace)); {
		case meta.IsNoMatchError(err):
			return nil, fmt.Errorf("the operator is not installed; install it and run kubectl zk check install: %w", err)
		case err != nil:
			return nil, fmt.Errorf("read the %s of the namespace %s: %w", reflect.TypeOf(list).Elem().Name(), r.namespace, err)
		}
	}
	f := &facts{
		request: r, ensemble: named(ensembles.Items, r.name), set: named(sets.Items, r.source),
		ensembles: ensembles.Items, sets: sets.Items, services: services.Items, policies: policies.Items, budgets: budgets.Items, claims: claims.Items,
	}
	f.sortPods(pods.Items)
	for _, name := range []string{workload.FormationName(r.name), workload.MembersName(r.name), workload.DiscoveryName(r.name)} {
		configMap := &corev1.ConfigMap{}
		exists, err := c.GetIfExists(ctx, r.namespace, name, configMap)
		if err != nil {
			return nil, err
		}
		if exists {
			f.configMaps = append(f.configMaps, name)
		}
		if name == workload.MembersName(r.name) {
			f.formed, f.formedAt = exists, configMap.CreationTimestamp
		}
	}
	for _, read := range []func(context.Context, *kube.Cluster) error{f.readState, f.readAliases, f.readPravega} {
		if err := read(ctx, c); err != nil {
			return nil, err
		}
	}
	return f, f.readRecord()
}

// named returns the object with a name, or nil.
func named[T any, P interface {
	*T
	metav1.Object
}](objects []T, name string) *T {
	for i := range objects {
		if P(&objects[i]).GetName() == name {
			return &objects[i]
		}
	}
	return nil
}

// sortPods finds the source's Pods by name, because they outlive their StatefulSet.
func (f *facts) sortPods(pods []corev1.Pod) {
	for _, pod := range pods {
		_, ofSource := workload.Ordinal(pod.Name, f.source)
		_, ofEnsemble := workload.Ordinal(pod.Name, f.name)
		switch {
		case ofSource:
			f.pods = append(f.pods, pod)
		case ofEnsemble:
			f.memberPods = append(f.memberPods, pod)
		case pod.Labels[labelCopy] == f.name:
			f.copyPods = append(f.copyPods, pod)
		default:
			f.otherPods = append(f.otherPods, pod)
		}
	}
	slices.SortFunc(f.pods, func(a, b corev1.Pod) int {
		return cmp.Or(cmp.Compare(len(a.Name), len(b.Name)), strings.Compare(a.Name, b.Name))
	})
}

// readRecord fails if the ensemble exists for another purpose than this migration.
func (f *facts) readRecord() error {
	if f.ensemble == nil {
		return nil
	}
	var err error
	switch f.record, err = recordOf(f.ensemble); {
	case err != nil:
		return err
	case f.record.Source == "" && f.ensemble.Spec.Bootstrap.Ensemble != nil:
		return fmt.Errorf("zookeeperensemble/%s was not created by this command (it has no annotation %s): "+
			"follow \"Migrate live\" in docs/operations/migrate.md by hand", f.name, annotationRecord)
	case f.record.Source == "":
		return fmt.Errorf("zookeeperensemble/%s exists, and was not created by this command (it has no annotation %s): use another name", f.name, annotationRecord)
	case f.record.Source != f.source:
		return fmt.Errorf("zookeeperensemble/%s migrates from statefulset/%s: use that with --from, or another name for the ensemble", f.name, f.record.Source)
	case f.record.Path == livePath && (f.offline || f.copy):
		return fmt.Errorf("the migration to zookeeperensemble/%s is live and needs no copy: remove --copy and --offline to see the next step", f.name)
	default:
		return nil
	}
}

// needsInspection reports whether the next step depends on the state of the source's servers.
func (f *facts) needsInspection() bool {
	switch {
	case len(f.pods) == 0, f.rollingBack():
		return false
	case f.ensemble == nil:
		return true
	case f.record.Path == livePath:
		reason := f.migrated().Reason
		return reason == v1alpha1.ReasonFollowing || reason == v1alpha1.ReasonSourceCanRestart
	default:
		return f.replicas() > 0 && !f.restored()
	}
}

// replicas is the requested size of the source, and 0 if its StatefulSet was deleted.
func (f *facts) replicas() int32 {
	if f.set == nil || f.set.Spec.Replicas == nil {
		return 0
	}
	return *f.set.Spec.Replicas
}

func (f *facts) podNames() []string {
	names := make([]string, len(f.pods))
	for i := range f.pods {
		names[i] = f.pods[i].Name
	}
	return names
}

// migrated returns the Migrated condition, which is unknown until the operator has seen the current stage.
func (f *facts) migrated() metav1.Condition {
	c := kube.ConditionOf(f.ensemble, v1alpha1.ConditionMigrated)
	if c.Status != metav1.ConditionTrue && f.ensemble.Status.ObservedGeneration < f.ensemble.Generation {
		return metav1.Condition{Status: metav1.ConditionUnknown, Reason: kube.NotObserved, Message: "No operator has reconciled the latest spec yet"}
	}
	return c
}

func (f *facts) available() bool {
	return meta.IsStatusConditionTrue(f.ensemble.Status.Conditions, v1alpha1.ConditionAvailable)
}

// restored reports whether the ensemble of an offline migration has received its data.
func (f *facts) restored() bool { return f.formed || f.available() }

// awaitsCopy reports whether the ensemble of an offline migration can receive its data now.
func (f *facts) awaitsCopy() bool {
	return !f.restored() && kube.ConditionOf(f.ensemble, v1alpha1.ConditionReady).Reason == v1alpha1.ReasonBackupAwaited
}

func isReady(pod *corev1.Pod) bool {
	return pod.DeletionTimestamp == nil && slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue
	})
}

func (f *facts) readyMembers() []corev1.Pod {
	return slices.DeleteFunc(slices.Clone(f.memberPods), func(pod corev1.Pod) bool { return !isReady(&pod) })
}
