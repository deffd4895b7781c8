package ensemble

import (
	"errors"
	"slices"

	"github.com/zkensemble/zookeeper-operator/controllers/archiver"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/controllers/kube"
)

// outcome is the result of executing a decision. The status is computed only from the snapshot, the decision
// and the outcome.
type outcome struct {
	took     bool     // the planned step was executed
	wrote    bool     // a StatefulSet was written, so the snapshot is stale
	applied  bool     // any object was applied or deleted
	adopted  []string // objects that were adopted
	warnings []string // changes that admission policies made to the objects
	refused  []error  // errors of failed writes
	sets     [2]bool  // by group, whether the StatefulSet matches the decision

	restore archiver.Outcome // result of the archive restore Job
}

// note records the result of a write and reports whether it succeeded.
func (done *outcome) note(err error) bool {
	if err != nil {
		done.refused = append(done.refused, err)
	}
	return err == nil
}

// noteOnce records the errors of a dry run, except those that a real write has already returned.
func (done *outcome) noteOnce(err error) {
	for _, err := range kube.Each(err) {
		if !slices.ContainsFunc(done.refused, func(other error) bool { return other.Error() == err.Error() }) {
			done.note(err)
		}
	}
}

// noteOptional records the result of non-essential writes. A change that an admission policy reverted
// produces a warning instead of an error.
func (done *outcome) noteOptional(err error) {
	for _, err := range kube.Each(err) {
		if by, is := errors.AsType[*kube.Reverted](err); is {
			done.warn(kube.ChangedByAdmission(by.Kind, by.Name, by.Fields))
		} else {
			done.note(err)
		}
	}
}

// warn adds a warning unless it is empty or a duplicate.
func (done *outcome) warn(warning string) {
	if warning != "" && !slices.Contains(done.warnings, warning) {
		done.warnings = append(done.warnings, warning)
	}
}

// step reports whether the decision was a step and was executed.
func (done *outcome) step(d plan.Decision) bool {
	return done.took && d.Action != plan.Wait && d.Action != plan.Done
}

// all reports whether every object that a step may depend on is up to date.
func (done *outcome) all() bool {
	return len(done.refused) == 0 && done.sets == [2]bool{true, true}
}

// err returns the combined error of all failed writes.
func (done *outcome) err() error { return kube.Join(done.refused...) }

// changed reports whether a write made the snapshot stale or failed.
func (done *outcome) changed() bool {
	return done.wrote || len(done.adopted) > 0 || len(done.refused) > 0
}
