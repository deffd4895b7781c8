package ensemble

import (
	"errors"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
)

// mounts reports whether one of the ensemble's StatefulSets has a Pod for the PVC's ordinal. That Pod mounts
// the PVC by name, regardless of who owns it.
func (seen *observed) mounts(c *claim) bool { return c.ordinal < seen.facts.Groups[c.group].Live }

// noteForeign records a PVC that has the name of one of the ensemble's PVCs but does not belong to it. Such a
// PVC may be left over from an earlier ensemble, so it blocks the bootstrap of an ensemble that would mount
// it and, later, the start of the member with that ordinal.
//
// A PVC that a member already mounts contains that member's data and is monitored like the ensemble's own. A
// PVC that is being garbage collected with an earlier ensemble remains as long as the Pod that was restored
// with it, so it blocks nothing.
func (seen *observed) noteForeign(c *claim) {
	f, mounted := &seen.facts, seen.mounts(c)
	if mounted {
		seen.borrowed = append(seen.borrowed, *c)
	}
	if c.group == plan.Observers && c.ordinal >= f.Groups[plan.Observers].Desired {
		return // it may belong to another ensemble with a matching name
	}
	why := c.whyForeign(seen.ensemble)
	if seen.mayForm() {
		if !mounted || !c.isMeantFor(seen.ensemble) {
			seen.nameConflict = errors.Join(seen.nameConflict, why)
		}
		return
	}
	blocked := &f.Groups[c.group].Blocked
	*blocked = blocked.With(c.ordinal)
	if !mounted {
		seen.claimConflict = errors.Join(seen.claimConflict, why)
	}
}

// whyForeign explains why a PVC does not belong to the ensemble and how to fix that.
func (c *claim) whyForeign(e *v1alpha1.ZooKeeperEnsemble) error {
	way := fmt.Sprintf("kubectl label pvc %s %s=%s %s=%s %s", c.Name,
		v1alpha1.LabelEnsemble, e.Name, v1alpha1.LabelComponent, workload.ComponentOf(c.group == plan.Observers), managedBy())
	if c.isMeantFor(e) {
		way = fmt.Sprintf(`kubectl patch pvc %s --type=json -p '[{"op":"remove","path":"/metadata/ownerReferences"}]'`, c.Name)
	}
	return fmt.Errorf("volume claim %s exists and is not this ensemble's%s: remove it, or give the ensemble another name; "+
		"if it holds the data of this ensemble: %s", c.Name, c.owners(e), way)
}

// owners formats the owners of a PVC other than the ensemble, or returns "" if there are none.
func (c *claim) owners(e *v1alpha1.ZooKeeperEnsemble) string {
	var owners []string
	for _, o := range c.OwnerReferences {
		if o.UID != e.UID {
			owners = append(owners, o.Kind+" "+o.Name)
		}
	}
	if len(owners) == 0 {
		return ""
	}
	return ", but owned by " + strings.Join(owners, ", ")
}

// managedBy returns the label that makes an object visible to the operator, in kubectl syntax.
func managedBy() string { return labels.FormatLabels(workload.ManagedLabels()) }
