package migrate

import (
	"context"
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/internal/plugin/kube"
)

const waitTimeout = "--timeout=15m"

// progress reports on a migration whose ensemble exists.
func (f *facts) progress() report {
	switch {
	case f.rollingBack():
		return f.rollbackProgress()
	case f.terminating() != "":
		return f.waitForDeletion(f.terminating())
	case f.record.Path == livePath:
		return f.liveProgress()
	default:
		return f.offlineProgress()
	}
}

func (f *facts) object() string { return "zookeeperensemble/" + f.name }

func (f *facts) newAddress() string {
	return fmt.Sprintf("%s.%s.svc:%d", f.name, f.namespace, v1alpha1.ClientPort)
}

// terminating returns an object whose deletion must finish before the next step, or "".
func (f *facts) terminating() string {
	switch {
	case f.ensemble.DeletionTimestamp != nil:
		return f.object()
	case f.set != nil && f.set.DeletionTimestamp != nil:
		return "statefulset/" + f.source
	case f.replicas() == 0 && len(f.pods) > 0 && len(f.deleteSourcePods()) == 0:
		return "pod/" + f.pods[0].Name
	default:
		return ""
	}
}

func (f *facts) waitForDeletion(object string) report {
	return report{
		status: object + " is being deleted.", waiting: true,
		next: []step{manual("Wait until it is gone:", f.kubectl("wait", object, "--for=delete", waitTimeout)), f.again()},
	}
}

// migrate returns this command with flags.
func (r *request) migrate(flags ...string) string {
	return r.kubectl(append([]string{"zk", "migrate", r.name, "--from", "statefulset/" + r.source}, flags...)...)
}

// generate returns the command that writes the manifest.
func (f *facts) generate() string {
	var flags []string
	if f.offline || f.copy {
		flags = append(flags, "--offline")
	}
	if f.enforceACLs {
		flags = append(flags, "--enforce-acls")
	}
	return f.migrate(flags...) + " > " + f.name + ".yaml"
}

// again ends a list of steps. What follows depends on a new inspection, so it is not printed in advance.
func (f *facts) again() step {
	return manual("Check the result and get the next steps:", f.migrate())
}

func (f *facts) retry() []step {
	return []step{manual("Resolve the errors, and check again:", f.migrate())}
}

func (f *facts) waitForReason(condition, reason string) string {
	return f.kubectl("wait", f.object(), forReason(condition, reason), waitTimeout)
}

func forReason(condition, reason string) string {
	return fmt.Sprintf(`--for=jsonpath={.status.conditions[?(@.type=="%s")].reason}=%s`, condition, reason)
}

func (f *facts) waitForCondition(condition string) string {
	return f.kubectl("wait", f.object(), "--for=condition="+condition, waitTimeout)
}

// wait reports that the operator is working, or that it is stalled.
func (f *facts) wait(status, command string) report {
	r := report{status: status, waiting: true, next: []step{manual("Wait for the operator:", command), f.again()}}
	stalled := kube.ConditionOf(f.ensemble, v1alpha1.ConditionStalled)
	if stalled.Status == metav1.ConditionTrue && f.ensemble.Status.ObservedGeneration == f.ensemble.Generation {
		r.problems = []string{fmt.Sprintf("The ensemble is stalled (%s): %s", stalled.Reason, stalled.Message)}
		r.next = append([]step{manual("Find the cause:", f.kubectl("zk", "why", f.name))}, f.retry()...)
	}
	return r
}

func (f *facts) suspend() step {
	if owner := f.owner(); owner != nil {
		return manual(fmt.Sprintf("Stop the operator of the %s %s, and suspend any GitOps tool or pipeline that would restart it. "+
			"It would undo the following steps.", owner.Kind, owner.Name))
	}
	return step{text: "Suspend any GitOps tool, Helm pipeline or operator that manages the source. It would undo the following steps."}
}

func (f *facts) deleteSourcePods() []write { return removeAll("Pods", f.pods) }

// orphanSource deletes the source's StatefulSet, but neither its Pods nor its PVCs.
func (f *facts) orphanSource() []write {
	if f.set == nil {
		return nil
	}
	return []write{{"deleted statefulset/" + f.source + " without its Pods and PVCs", remove(f.set, client.PropagationPolicy(metav1.DeletePropagationOrphan))}}
}

// setSpec sets a field of the ensemble, unless its spec has changed since it was read. Its status changes too often for [edit].
// Further operations of a JSON patch are applied with it.
func (f *facts) setSpec(field, value string, operations ...string) task {
	operations = append(operations, fmt.Sprintf(`{"op":"add","path":"/spec/%s","value":%q}`, field, value))
	patch := fmt.Appendf(nil, `[{"op":"test","path":"/metadata/uid","value":%q},{"op":"test","path":"/metadata/generation","value":%d},%s]`,
		f.ensemble.UID, f.ensemble.Generation, strings.Join(operations, ","))
	return func(ctx context.Context, r *runner) error {
		if err := r.cluster.Patch(ctx, f.ensemble.DeepCopy(), client.RawPatch(types.JSONPatchType, patch), client.FieldOwner(kube.FieldOwner)); err != nil {
			return fmt.Errorf("request %s for %s: %w", value, f.object(), err)
		}
		return nil
	}
}

// finish returns the step that makes it safe to remove the source.
func (f *facts) finish() []step {
	writes := append(f.deletePolicies(sourceIngressSuffix, sourceEgressSuffix), f.releaseClaims()...)
	if !f.handedOver() { // afterwards, the Services are the adapter's
		writes = append(writes, f.protectServices(f.state)...)
	}
	return f.act("Delete the temporary NetworkPolicies, and release what remains from the source's owner:", action{
		name: "finish", inform: verifyNames, writes: append(writes, f.handOver()...),
	})
}

// completed reports on an ensemble that has taken over from a source that no longer runs.
func (f *facts) completed() report {
	if next := slices.Concat(f.moveClients(), f.moveNames(), f.finish()); len(next) > 0 {
		r := report{status: fmt.Sprintf("The members have taken over from statefulset/%s.", f.source), next: append(next, f.again())}
		if pending, _ := f.clientServices(); len(pending) > 0 && f.record.Path == livePath {
			r.problems = []string{fmt.Sprintf("service/%s does not select the members, so its clients reach no server.", pending[0].Name)}
		}
		return r
	}
	r := report{
		status: fmt.Sprintf("The migration from statefulset/%s is complete.", f.source),
		notes:  slices.Concat(f.missingServiceNotes(), helmNotes(f.state.Services)),
	}
	if !f.handedOver() { // the adapter changes the host names when it scales
		r.notes = append(r.notes, f.aliasNotes()...)
	}
	if named(f.policies, f.name+memberEgressSuffix) != nil {
		r.notes = append(r.notes, fmt.Sprintf("Keep networkpolicy/%s%s for as long as other policies restrict the members' egress.", f.name, memberEgressSuffix))
	}
	r.next = append(f.ownerAdvice(),
		f.gitAdvice(),
		manual("Check the ensemble:", f.waitForCondition(v1alpha1.ConditionReady), f.kubectl("zk", "status", f.name)),
	)
	return r
}
