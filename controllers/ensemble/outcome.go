package ensemble

import (
	"errors"
	"slices"

	"github.com/zkensemble/zookeeper-operator/controllers/archiver"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/controllers/kube"
)

// outcome is what came of a decision. Together with what was observed and decided it
// is all that a report says.
type outcome struct {
	took     bool     // the step that was decided was taken
	wrote    bool     // a StatefulSet was written, so that it is no longer as it was observed
	applied  bool     // an object of any kind was applied or deleted
	adopted  []string // objects that had no owner
	warnings []string // what admission policies change of the objects
	refused  []error  // what did not come about
	sets     [2]bool  // by group, the StatefulSets that are as decided

	restore archiver.Outcome // of the Job of spec.bootstrap.archive
}

// note notes what came of one write.
func (done *outcome) note(err error) bool {
	if err != nil {
		done.refused = append(done.refused, err)
	}
	return err == nil
}

// noteOnce notes the refusals of a dry run, but those that a write has met as well.
func (done *outcome) noteOnce(err error) {
	for _, err := range kube.Each(err) {
		if !slices.ContainsFunc(done.refused, func(other error) bool { return other.Error() == err.Error() }) {
			done.note(err)
		}
	}
}

// noteOptional notes what came of writes without which the ensemble can do. Any part of them
// that an admission policy undid is left to it, with a warning.
func (done *outcome) noteOptional(err error) {
	for _, err := range kube.Each(err) {
		if by, is := errors.AsType[*kube.Reverted](err); is {
			done.warn(kube.ChangedByAdmission(by.Kind, by.Name, by.Fields))
		} else {
			done.note(err)
		}
	}
}

// warn adds a warning, once, where there is one.
func (done *outcome) warn(warning string) {
	if warning != "" && !slices.Contains(done.warnings, warning) {
		done.warnings = append(done.warnings, warning)
	}
}

// step reports whether the decision was a step, and was taken.
func (done *outcome) step(d plan.Decision) bool {
	return done.took && d.Action != plan.Wait && d.Action != plan.Done
}

// all reports whether every object that a step may depend on is as it should be.
func (done *outcome) all() bool {
	return len(done.refused) == 0 && done.sets == [2]bool{true, true}
}

func (done *outcome) err() error { return kube.Join(done.refused...) }

// changed reports whether something is no longer as it was observed, or could not be
// made as it should be.
func (done *outcome) changed() bool {
	return done.wrote || len(done.adopted) > 0 || len(done.refused) > 0
}
