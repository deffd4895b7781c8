package migrate

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/internal/plugin/cli"
	"github.com/zkensemble/zookeeper-operator/internal/plugin/data" //nolint:depguard // A migration ends in a restore.
)

// rehearseCopy finds before the downtime what would make the copy fail.
func (f *facts) rehearseCopy(ctx context.Context, r *runner) error {
	ctx, stop := interruptible(ctx)
	defer stop()
	switch err := (copier{facts: f, streams: r.streams, cluster: r.cluster}).run(ctx, f.ensemble); {
	case errors.Is(err, errConfigHidden), errors.Is(err, errLimits):
		return err
	case err != nil: // the real copy needs neither the source's programs nor files that change
		r.say(fmt.Sprintf("note: The source's files could not be verified: %v.", err))
	}
	return ctx.Err()
}

// checkFiles reads the ACL of /zookeeper/config from the files of a source that admits no anonymous client.
func (c copier) checkFiles(ctx context.Context, p *plan) error {
	if len(p.problems) > 0 || c.servers[0].mode != "" && !c.servers[0].requiresLogin() {
		return nil
	}
	ctx, stop := interruptible(ctx)
	defer stop()
	switch err := c.run(ctx, p.ensemble); {
	case errors.Is(err, errConfigHidden):
		p.problems = []string{"The source " + hidesConfig}
	case errors.Is(err, errLimits): // a problem would withhold the manifest that needs the change
		p.notes = append(p.notes, fmt.Sprintf("Edit the manifest before you apply it, because %v.", err))
	case err != nil: // the real copy needs neither the source's programs nor files that change
		p.notes = append(p.notes, fmt.Sprintf("The source's files could not be verified: %v. Before you stop the source, "+
			"check with getAcl that everyone can read /zookeeper/config.", err))
	}
	return ctx.Err()
}

// rehearse copies and verifies the files of one running server, and estimates the time for all voters.
func (c copier) rehearse(ctx context.Context, target *v1alpha1.ZooKeeperEnsemble) error {
	var s *server
	for i := range c.servers {
		if c.servers[i].votes() && (s == nil || s.mode == "leader") { // spare the leader
			s = &c.servers[i]
		}
	}
	fmt.Fprintf(c.streams.Out, "Copying the files of %s, which keeps running.\n", s.pod.Name)
	began, meter := c.streams.Now(), &meter{streams: c.streams, reported: c.streams.Now()}
	from := remote{cluster: c.cluster, pod: s.pod.Name, container: s.container.Name, dataDir: s.dataDir, logDir: s.logDir, running: true}
	dir, err := from.fetch(ctx, c.dir, meter)
	if err != nil {
		return fmt.Errorf("copy the files of %s: %w", s.pod.Name, err)
	}
	copied := serverCopy{pod: s.pod.Name, files: data.ServerCopy{DataDir: dir, WrittenBy34: s.is34()}}
	if err := c.examine(&copied); err != nil {
		return fmt.Errorf("%w. The server may have changed a file during the copy. If the error persists, repair that server", err)
	}
	voters := len(c.voters())
	// Every voter is downloaded and verified, and one is uploaded.
	estimate := max(c.streams.Now().Sub(began)*time.Duration(voters+1), time.Second).Round(time.Second)
	fmt.Fprintf(c.streams.Out, "Copying %s will take about %s, plus the time to stop and start Pods, and needs %s in %s.\n",
		cli.Plural(voters, "voter"), estimate, cli.ByteSize(meter.bytes*int64(voters)), os.TempDir())
	return checkLimits(copied.state, target)
}
