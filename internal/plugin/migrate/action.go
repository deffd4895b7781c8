package migrate

import (
	"context"
	"strings"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/internal/plugin/kube"
)

// task is something that a runner does in the cluster.
type task func(context.Context, *runner) error

// action is the executable part of a step. Only name and writes are required.
type action struct {
	name string // for --step
	// inform prints what the user should know before the question.
	inform   task
	question string
	// check verifies the conditions that the facts do not show.
	check  task
	writes []write
	// verify tests the effect of the writes.
	verify task
	// otherwise restores a stable state if the answer is no or the check fails.
	otherwise []write
}

// write is one change to the cluster. Once it is made, the facts must no longer call for it.
type write struct {
	done  string // unique within a run
	apply task
}

// act returns the step for an action, or none if nothing is left to write.
func (f *facts) act(text string, a action) []step {
	if len(a.writes) == 0 {
		return nil
	}
	return []step{{text: text, commands: []string{f.migrate(append([]string{"--step", a.name}, f.overrides()...)...)}, action: &a}}
}

// nextAction returns the first action of the next steps, or nil.
func (r report) nextAction() *action {
	for _, s := range r.next {
		if s.action != nil {
			return s.action
		}
	}
	return nil
}

// edit returns the task that changes an object, unless it has changed since it was read.
func edit[T client.Object](object T, change func(T)) task {
	return func(ctx context.Context, r *runner) error {
		changed, _ := object.DeepCopyObject().(T)
		change(changed)
		return r.cluster.Patch(ctx, changed, client.MergeFromWithOptions(object, client.MergeFromWithOptimisticLock{}), client.FieldOwner(kube.FieldOwner))
	}
}

// remove returns the task that deletes an object, but not a successor with the same name.
func remove(object client.Object, options ...client.DeleteOption) task {
	return func(ctx context.Context, r *runner) error {
		return client.IgnoreNotFound(r.cluster.Delete(ctx, object, append(options, client.Preconditions{UID: new(object.GetUID())})...))
	}
}

// removeAll returns one write that deletes those of the objects that are not terminating, if there are any.
func removeAll[T any, P interface {
	*T
	client.Object
}](kinds string, objects []T) []write {
	var names []string
	var tasks []task
	for i := range objects {
		if object := P(&objects[i]); object.GetDeletionTimestamp() == nil {
			names, tasks = append(names, object.GetName()), append(tasks, remove(object))
		}
	}
	if len(tasks) == 0 {
		return nil
	}
	return []write{{"deleted the " + kinds + " " + strings.Join(names, ", "), inOrder(tasks...)}}
}

func create(object client.Object) task {
	return func(ctx context.Context, r *runner) error {
		return r.cluster.Create(ctx, object, client.FieldOwner(kube.FieldOwner))
	}
}

// inOrder returns a task that stops at the first error. It skips nil tasks.
func inOrder(tasks ...task) task {
	return func(ctx context.Context, r *runner) error {
		for _, do := range tasks {
			if do == nil {
				continue
			}
			if err := do(ctx, r); err != nil {
				return err
			}
		}
		return nil
	}
}
