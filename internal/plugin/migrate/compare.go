package migrate

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"strings"
	"time"

	"github.com/zkensemble/zookeeper-operator/internal/plugin/cli"
	"github.com/zkensemble/zookeeper-operator/internal/plugin/kube"
	"github.com/zkensemble/zookeeper-operator/internal/treecompare"
	"github.com/zkensemble/zookeeper-operator/internal/zkclient"
	"github.com/zkensemble/zookeeper-operator/internal/zkclient/fourletter"
	"github.com/zkensemble/zookeeper-operator/internal/zkclient/tunnel"
)

const (
	// comparisonLifetime is how long the steps of one run share a comparison.
	comparisonLifetime = 2 * time.Minute
	comparisonMemory   = 512 << 20
	listedDifferences  = 5
)

// compareTrees fails if the source's servers and the members differ. The source has no replay protection, so a
// server may lack znodes, and pass that on to the servers that it leads.
func (f *facts) compareTrees(ctx context.Context, r *runner) error {
	if f.skipComparison || r.streams.Now().Sub(r.comparedAt) < comparisonLifetime {
		return nil
	}
	r.say("Comparing the data of the source's servers and the members.")
	var result *treecompare.Result
	err := r.await(ctx, patience, func() (err error) { // a cutover that was just requested ends all connections
		result, err = f.compare(ctx, r)
		return err
	})
	switch {
	case err != nil:
		return fmt.Errorf("the data cannot be compared: %w. Try again when that server serves, or add --skip-comparison", err)
	case len(result.Totals) > 0:
		return fmt.Errorf("the servers differ, so moving the votes could lose data: %s. Restart no server, and follow \"If the servers differ\" in "+
			"docs/operations/migrate.md. To accept the difference, add --skip-comparison", describeDifferences(result))
	}
	r.comparedAt = r.streams.Now()
	r.say(fmt.Sprintf("No difference in %s on %s.", cli.Plural(int(result.Znodes), "znode"), strings.Join(result.Groups[0], ", ")))
	if result.Denied > 0 {
		r.say(fmt.Sprintf("note: ACLs hid %s on the source, which does not know the ensemble's superuser. Their content was compared only between the members, "+
			"and protected or unlisted znodes that only the source has cannot be found.", cli.Plural(int(result.Denied), "znode")))
	}
	for _, skipped := range result.Skipped {
		r.say(fmt.Sprintf("note: The comparison is incomplete below %s: %s.", cli.Printable(skipped.Path), skipped.Reason))
	}
	return nil
}

func (f *facts) compare(ctx context.Context, r *runner) (*treecompare.Result, error) {
	password, err := r.cluster.SuperuserPassword(ctx, f.ensemble)
	if err != nil {
		return nil, err
	}
	dial := func(ctx context.Context, pod string, _ tunnel.Purpose) (net.Conn, error) {
		addr, err := f.forward(ctx, r.cluster, pod)
		if err != nil {
			return nil, err
		}
		return new(net.Dialer).DialContext(ctx, "tcp", addr)
	}
	var servers []treecompare.Member
	for _, pod := range f.usablePods() {
		status, err := f.status(ctx, r.cluster, pod.Name)
		if err != nil {
			return nil, fmt.Errorf("srvr on %s: %w", pod.Name, err)
		}
		servers = append(servers, treecompare.Member{Name: pod.Name, Addr: pod.Name, Anonymous: true, Before36: strings.HasPrefix(status.Version, "3.5.")})
	}
	members := f.memberPods
	if ready := f.readyMembers(); f.rollback && len(ready) > 0 { // a failed member may be the reason for the rollback
		members = ready
	}
	for i := range members {
		servers = append(servers, treecompare.Member{Name: members[i].Name, Addr: members[i].Name})
	}
	reported := r.streams.Now()
	return treecompare.Compare(ctx, &zkclient.Client{Dial: dial}, servers, treecompare.Options{
		Password: password, MaxDifferences: listedDifferences, MaxMemory: comparisonMemory,
		Progress: func(p treecompare.Progress) {
			if now := r.streams.Now(); now.Sub(reported) >= 5*time.Second {
				reported = now
				r.say(fmt.Sprintf("read %d of about %d znodes", p.Compared, p.Total))
			}
		},
	})
}

func (f *facts) status(ctx context.Context, c *kube.Cluster, pod string) (fourletter.Status, error) {
	ctx, cancel := context.WithTimeout(ctx, kube.QueryTimeout)
	defer cancel()
	addr, err := f.forward(ctx, c, pod)
	if err != nil {
		return fourletter.Status{}, err
	}
	return fourletter.Srvr(ctx, addr)
}

func describeDifferences(result *treecompare.Result) string {
	var total int64
	for _, count := range result.Totals {
		total += count
	}
	texts := make([]string, 0, len(result.Differences))
	for _, d := range result.Differences {
		where := "on " + strings.Join(d.Members, ", ")
		if len(d.Groups) > 0 {
			where = fmt.Sprint("between ", d.Groups)
		}
		texts = append(texts, fmt.Sprintf("%s %s %s", d.Kind, cli.Printable(d.Path), where))
	}
	return fmt.Sprintf("%s (%d in total). Servers that lack no znode: %s", strings.Join(texts, "; "), total, cmp.Or(strings.Join(result.Complete, ", "), "none"))
}
