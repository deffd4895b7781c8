package migrate

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/internal/plugin/kube"
)

// annotationStrategy holds the update strategy of the source's StatefulSet while this command restarts its Pods.
const annotationStrategy = "zkensemble.dev/migration-update-strategy"

func (f *facts) enablingReconfig() bool {
	return f.set != nil && f.set.Annotations[annotationStrategy] != ""
}

// canEnableReconfig reports whether one variable is all that a live migration lacks, and the data survives a restart.
func (f *facts) canEnableReconfig() bool {
	if len(f.sourceProblems()) > 0 || slices.ContainsFunc(f.voters(), func(v voter) bool { return v.Data.Claim == "" || v.Log.Claim == "" }) {
		return false
	}
	obstacles := f.liveObstacles()
	return f.enablingReconfig() || !f.offline && len(obstacles) == 1 && strings.HasSuffix(obstacles[0], reconfigDisabled) && f.servers[0].isBitnami()
}

// enableReconfig returns the steps that make a live migration possible. A rolling update would not wait until a
// server has synchronized, because Bitnami's readiness probe passes without a quorum.
func (f *facts) enableReconfig() []step {
	if !f.canEnableReconfig() {
		return nil
	}
	var writes, leader []write
	if !f.enablingReconfig() {
		writes = []write{{fmt.Sprintf("set %s=yes and the update strategy OnDelete in statefulset/%s", bitnamiReconfig, f.source), edit(f.set, f.setReconfig)}}
	}
	for i := range f.servers {
		s := &f.servers[i]
		restart := write{"restarted " + s.pod.Name, inOrder(awaitSource, remove(s.pod), awaitSource)}
		switch {
		case s.settings.ReconfigEnabled:
		case s.mode == "leader": // last, so that its successor commits a configuration
			restart.apply = inOrder(awaitSource, f.compareSource, restart.apply)
			leader = append(leader, restart)
		default:
			writes = append(writes, restart)
		}
	}
	const effect = "restarts the source's Pods one at a time, each when all servers serve, so their image must still be available"
	return slices.Concat([]step{f.suspend()}, f.act("Enable reconfiguration. This "+effect+":", action{
		name: "enable-reconfig", question: "A live migration needs reconfiguration, unlike --offline. Enabling it " + effect + ".",
		check: f.compareSource, writes: slices.Concat(writes, leader, []write{{"restored the update strategy of statefulset/" + f.source, f.restoreStrategy}}),
	}), []step{manual("Inspect the source again:", f.generate())})
}

func (f *facts) setReconfig(set *appsv1.StatefulSet) {
	metav1.SetMetaDataAnnotation(&set.ObjectMeta, annotationStrategy, f.originalStrategy())
	set.Spec.UpdateStrategy = appsv1.StatefulSetUpdateStrategy{Type: appsv1.OnDeleteStatefulSetStrategyType}
	for i := range set.Spec.Template.Spec.Containers {
		if c := &set.Spec.Template.Spec.Containers[i]; c.Name == f.servers[0].container.Name {
			c.Env = append(slices.DeleteFunc(c.Env, func(v corev1.EnvVar) bool { return v.Name == bitnamiReconfig }), corev1.EnvVar{Name: bitnamiReconfig, Value: "yes"})
		}
	}
}

func (f *facts) originalStrategy() string {
	text, _ := json.Marshal(f.set.Spec.UpdateStrategy) // cannot fail for this type
	return cmp.Or(f.set.Annotations[annotationStrategy], string(text))
}

func (f *facts) restoreStrategy(ctx context.Context, r *runner) error {
	patch := fmt.Appendf(nil, `{"metadata":{"annotations":{%q:null}},"spec":{"updateStrategy":%s}}`, annotationStrategy, f.originalStrategy())
	return r.cluster.Patch(ctx, f.set.DeepCopy(), client.RawPatch(types.MergePatchType, patch), client.FieldOwner(kube.FieldOwner))
}

// awaitSource waits until all of the source's servers serve.
func awaitSource(ctx context.Context, r *runner) error {
	return r.await(ctx, r.timeout, func() error {
		f, err := gather(ctx, r.cluster, r.request)
		if err != nil {
			return err
		}
		f.servers = inspectServers(ctx, r.cluster, f.pods)
		if problems := f.healthProblems(); len(problems) > 0 {
			r.say("Waiting until all of the source's servers serve.")
			return errors.New(problems[0])
		}
		return nil
	})
}
