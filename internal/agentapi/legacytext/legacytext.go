// Package legacytext reads facts from the messages of released operators and agents, which had no fields for them.
// It is the only code that may base a decision on the wording of this project's messages.
//
// Call it only if the typed field is empty or may be stale. It is also empty if an outdated CRD prunes the field, so the operator
// still writes these sentences, which released plugins need too. Do not add to this package: add a field.
package legacytext

import (
	"regexp"
	"strconv"
	"strings"

	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
)

var recoveryCommand = regexp.MustCompile(`zkensemble\.dev/recover-from=(\d+@0x[0-9a-f]+/\S+) --overwrite`)

// RecoverFrom is the fallback for status.recovery.from.
func RecoverFrom(activity string) string {
	if match := recoveryCommand.FindStringSubmatch(activity); match != nil {
		return match[1]
	}
	return ""
}

// HasUncomparedObservers is the fallback for status.recovery.uncomparedObservers.
func HasUncomparedObservers(activity string) bool {
	return strings.Contains(activity, "were not compared")
}

// RestoreIsBlocked is the fallback for an ensemble's status.restoreJob, and for a restore's Blocked condition.
func RestoreIsBlocked(message string) bool { return strings.Contains(message, " is blocked: ") }

// WasReadyBeforePause is the fallback for status.beforePause. It reads the message of the Ready condition.
func WasReadyBeforePause(message string) bool {
	return strings.HasPrefix(message, "Ready before the pause, but not now. ")
}

// OffersReplacement is the fallback for status.members[].replacement. It reads the message of the Consistent condition.
func OffersReplacement(message, namespace, ensemble, pod string) bool {
	save := "kubectl zk backup " + ensemble + " -n " + namespace + " --member " + pod + " --history -o " + pod + ".tar.gz"
	replace := "kubectl zk replace-member " + ensemble + " " + pod + " -n " + namespace
	return strings.Contains(message, save) || strings.Contains(message, replace)
}

// VolumeFault is the fallback for [agentapi.Diagnosis.Volume].
func VolumeFault(d agentapi.Diagnosis) agentapi.VolumeFault {
	_, repairNeeds, repairWaits := strings.Cut(d.Message, "A repair keeps the old files and needs")
	switch {
	case d.Reason == agentapi.DiskFull:
		return fullVolume(d.Message)
	case repairWaits:
		sentence, _, _ := strings.Cut(repairNeeds, ".")
		return fullVolume(sentence)
	case d.Reason == agentapi.NotWritable && strings.Contains(strings.ToLower(d.Message), "read-only file system"):
		return agentapi.ReadOnly
	default:
		return ""
	}
}

func fullVolume(text string) agentapi.VolumeFault {
	if strings.Contains(text, agentapi.LogDir) {
		return agentapi.LogFull
	}
	return agentapi.DataFull
}

// LostACL is the fallback for the path in an [agentapi.DefectMarker].
func LostACL(defect string) string {
	_, rest, _ := strings.Cut(defect, " lack the ACL of ")
	return leadingQuoted(rest)
}

// Omission is the fallback for the omissions in the Pravega adapter's annotation. It reads one of the stored notes.
func Omission(note string) (key, part string) {
	if key, _, whole := strings.Cut(note, ": Not carried over. "); whole { // this key can contain ": "
		return key, ""
	}
	key, text, _ := strings.Cut(note, ": ")
	_, rest, _ := strings.Cut(text, "A part is not carried over: unknown field ")
	return key, leadingQuoted(rest)
}

// leadingQuoted returns the content of the quoted string that a text starts with, or "".
func leadingQuoted(text string) string {
	quoted, _ := strconv.QuotedPrefix(text) // both return "" for other text
	content, _ := strconv.Unquote(quoted)
	return content
}
