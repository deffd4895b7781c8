package migrate

import (
	"encoding/json"
	"fmt"
	"strconv"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/zkconfig"
)

const (
	// annotationRecord holds a [record] as JSON.
	annotationRecord = "zkensemble.dev/migration"
	// annotationCopied holds the [revision] of the source's StatefulSet at the time of the copy.
	annotationCopied = "zkensemble.dev/migration-copied"
	// annotationAbandoned holds the revision of the ensemble at which its stage went from Follow directly to Rollback.
	annotationAbandoned = "zkensemble.dev/migration-abandoned"
	// labelCopy marks the temporary Pods of a copy with the name of the ensemble.
	labelCopy = "zkensemble.dev/migration-copy"
)

// migrationPath is how the data gets into the ensemble.
type migrationPath string

const (
	livePath    migrationPath = "live"
	offlinePath migrationPath = "offline"
)

// record is what later steps need to know about the source, once it has been changed or stopped.
type record struct {
	Source   string          `json:"source"`
	Path     migrationPath   `json:"path"`
	Replicas int32           `json:"replicas"`
	Services []clientService `json:"services,omitempty"`

	// Only for the offline path.
	User   user    `json:"user,omitzero"`
	Voters []voter `json:"voters,omitempty"`
	// Weighted says that the source has groups or weights, so its quorums need not be majorities.
	Weighted bool `json:"weighted,omitempty"`
}

// user is the identity under which a server reads its files.
type user struct {
	UID     int64                  `json:"uid"`
	GID     int64                  `json:"gid"`
	Groups  []int64                `json:"groups,omitempty"`
	SELinux *corev1.SELinuxOptions `json:"seLinux,omitempty"`
}

// voter says where the files of a voting server are.
type voter struct {
	Pod  string   `json:"pod"`
	Data location `json:"data"`
	Log  location `json:"log"`
	// WrittenBy34 says that the server is ZooKeeper 3.4, which may have logs but no snapshot.
	WrittenBy34 bool `json:"writtenBy34,omitempty"`
}

// location is a version-2 directory on a persistent volume.
type location struct {
	Claim   string `json:"claim"`
	SubPath string `json:"subPath,omitempty"` // of the source's volume mount
	Dir     string `json:"dir"`               // below the mount
}

// recordOf returns the record of an ensemble. Without the annotation, it derives what it can from the spec of
// a live migration, and otherwise returns an empty record.
func recordOf(e *v1alpha1.ZooKeeperEnsemble) (record, error) {
	var r record
	if text, ok := e.Annotations[annotationRecord]; ok {
		if err := json.Unmarshal([]byte(text), &r); err != nil {
			return r, fmt.Errorf("the annotation %s of zookeeperensemble/%s is not valid; restore it from the manifest: %w", annotationRecord, e.Name, err)
		}
		return r, nil
	}
	if listed := listedServers(e).Servers; len(listed) > 0 {
		pod, _, _ := strings.Cut(listed[0].Addresses[0].Host, ".")
		r = record{Source: pod[:max(0, strings.LastIndex(pod, "-"))], Path: livePath, Replicas: int32(len(listed))}
	}
	return r, nil
}

// listedServers returns the source's servers in the spec of a live migration. The operator reports invalid lines.
func listedServers(e *v1alpha1.ZooKeeperEnsemble) zkconfig.Membership {
	if e.Spec.Bootstrap.Ensemble == nil {
		return zkconfig.Membership{}
	}
	listed, _ := zkconfig.ParseMembership(strings.Join(e.Spec.Bootstrap.Ensemble.Servers, "\n"))
	return listed
}

// revision changes whenever a StatefulSet is scaled or recreated.
func revision(set *appsv1.StatefulSet) string {
	if set == nil {
		return "deleted"
	}
	return revisionAfter(set, 0)
}

// revisionAfter returns the revision of an object after a number of changes to its spec.
func revisionAfter(object metav1.Object, changes int64) string {
	return string(object.GetUID()) + "/" + strconv.FormatInt(object.GetGeneration()+changes, 10)
}
