package data

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/internal/backup/archive/contract"
	"github.com/zkensemble/zookeeper-operator/internal/backup/backupspec"
	"github.com/zkensemble/zookeeper-operator/internal/plugin/cli"
	"github.com/zkensemble/zookeeper-operator/internal/plugin/dataargs"
	"github.com/zkensemble/zookeeper-operator/internal/plugin/kube"
	"github.com/zkensemble/zookeeper-operator/zkconfig/catalogue"
)

// createAndRestore creates an ensemble from the spec in a backup, and sends it the data.
func (o restoreOptions) createAndRestore(ctx context.Context, s cli.Streams, c *kube.Cluster, name string, b *localBackup) error {
	record, err := b.record()
	if err != nil {
		return fmt.Errorf("%s/%s cannot be created: %w. Create it with spec.bootstrap.from: Backup and the original's tls, authentication and network, "+
			"and run this command again", c.Namespace, name, err)
	}
	e := newEnsemble(s, record, c.Namespace, name)
	switch asCopy, err := o.createsCopy(ctx, s, e, record, b); {
	case err != nil:
		return err
	case asCopy:
		omitShared(s, e)
	default:
		warnShared(s, e)
	}
	errMissing := checkReferences(ctx, s, c, e)
	if o.dryRun {
		return cli.Encode(s.Out, e, "yaml")
	}
	summary, err := b.checkFits(ctx, c, e)
	if err != nil {
		return fmt.Errorf("%w\n%s", err, editHelp)
	}
	if err := errors.Join(errMissing, checkNoVolumes(ctx, c, e), checkNotSelected(ctx, c, e, record)); err != nil {
		return fmt.Errorf("nothing was changed: %w", err)
	}
	summary.write(s)
	fmt.Fprintf(s.Err, "Image:   %s\nAccess:  %s\n", cli.Printable(cmp.Or(e.Spec.Image, "the default for "+e.Spec.Version)),
		cmp.Or(strings.Join(backupspec.Of(e).Protections, ", "), "no TLS or authentication"))
	if err := o.ask(ctx, s, fmt.Sprintf("This creates %s/%s with the stored spec of %s.", e.Namespace, e.Name, cli.Printable(record.Namespace+"/"+record.Name))); err != nil {
		return err
	}
	o.ignoreEarlierBackups(e, record)
	if err := c.Create(ctx, e, client.FieldOwner(kube.FieldOwner), client.FieldValidation(metav1.FieldValidationStrict)); err != nil {
		return fmt.Errorf("create the ensemble: %w\n%s", err, editHelp)
	}
	fmt.Fprintf(s.Err, "zookeeperensemble/%s created\n", e.Name)
	if err := o.send(ctx, s, c, e, b); err != nil {
		return fmt.Errorf("%w\nThe ensemble was created. If it still waits for its data, run this command again", err)
	}
	return nil
}

const editHelp = "To change the spec, print it with --dry-run, edit and apply it, and run this command again"

func (b *localBackup) record() (*backupspec.Record, error) {
	if len(b.manifest.Ensemble) == 0 {
		return nil, cmp.Or(b.specErr, errors.New("the backup has no stored spec"))
	}
	return backupspec.Parse(b.manifest.Ensemble)
}

// newEnsemble returns the ensemble for a record, and warns of each difference from the original.
func newEnsemble(s cli.Streams, record *backupspec.Record, namespace, name string) *v1alpha1.ZooKeeperEnsemble {
	e := &v1alpha1.ZooKeeperEnsemble{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name}, Spec: record.Spec}
	e.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(v1alpha1.Kind))
	e.Spec.Bootstrap = v1alpha1.Bootstrap{From: v1alpha1.BootstrapBackup}
	warnOmitted(s, record)
	omitUnsafeProperties(s, e)
	restricted := func(r *backupspec.Record) bool { return slices.Contains(r.Protections, contract.ProtectionNetwork) }
	if restricted(backupspec.Of(e)) && !restricted(record) {
		dataargs.Warn(s, "the original admitted clients from every namespace, and this ensemble admits only its own; list any others in spec.network.clients")
	}
	if tls := e.Spec.TLS.Client; tls != nil && tls.SecretName != "" && isCopy(e, record) {
		dataargs.Warn(s, "the certificate in the Secret %s must cover the host names of %s/%s", cli.Printable(tls.SecretName), namespace, name)
	}
	return e
}

// ignoreEarlierBackups annotates an ensemble whose status would advise restoring the same backups again, and reports
// whether it did. In a manifest, the annotation would also hide that advice after the next loss of the cluster.
func (o restoreOptions) ignoreEarlierBackups(e *v1alpha1.ZooKeeperEnsemble, record *backupspec.Record) bool {
	if o.store == "" || isCopy(e, record) {
		return false
	}
	metav1.SetMetaDataAnnotation(&e.ObjectMeta, v1alpha1.AnnotationIgnoreEarlierBackups, "true")
	return true
}

// omitUnsafeProperties removes the properties of a stored spec that the API server rejects for a new ensemble.
func omitUnsafeProperties(s cli.Streams, e *v1alpha1.ZooKeeperEnsemble) {
	for _, key := range slices.Sorted(maps.Keys(e.Spec.Config)) {
		if catalogue.IsUnsafe(key, e.Spec.Config[key]) {
			dataargs.Warn(s, "%s is left out of spec.config, because only its default is safe", cli.Printable(key))
			delete(e.Spec.Config, key)
		}
	}
}

// isCopy reports whether an ensemble can run beside the original.
func isCopy(e *v1alpha1.ZooKeeperEnsemble, record *backupspec.Record) bool {
	return e.Namespace != record.Namespace || e.Name != record.Name
}

// checkNoVolumes fails if the new members would start from existing PVCs instead of the backup.
func checkNoVolumes(ctx context.Context, c *kube.Cluster, e *v1alpha1.ZooKeeperEnsemble) error {
	var claims corev1.PersistentVolumeClaimList
	if err := c.List(ctx, &claims, client.InNamespace(e.Namespace)); err != nil {
		return fmt.Errorf("list the PVCs: %w", err)
	}
	ofMember := regexp.MustCompile(`^(data|log)-` + regexp.QuoteMeta(e.Name) + `(-observers)?-\d+$`)
	for i := range claims.Items {
		if name := claims.Items[i].Name; ofMember.MatchString(name) {
			return fmt.Errorf("the PVC %s exists, and may have newer data than the backup. To use it, apply the output of --dry-run without spec.bootstrap; "+
				"otherwise restore under another name", name)
		}
	}
	return nil
}

// checkNotSelected fails if a Service would send the original's clients to a copy, where their writes would be lost.
func checkNotSelected(ctx context.Context, c *kube.Cluster, e *v1alpha1.ZooKeeperEnsemble, record *backupspec.Record) error {
	if !isCopy(e, record) || len(e.Spec.Pod.Labels) == 0 {
		return nil
	}
	var services corev1.ServiceList
	if err := c.List(ctx, &services, client.InNamespace(e.Namespace)); err != nil {
		return fmt.Errorf("list the Services: %w", err)
	}
	shared := labels.Merge(e.Spec.Pod.Labels, labels.Set{
		"app.kubernetes.io/name": "zookeeper", "app.kubernetes.io/managed-by": v1alpha1.FieldOwner, v1alpha1.LabelComponent: v1alpha1.ComponentServer,
	})
	for i := range services.Items {
		if service := &services.Items[i]; len(service.Spec.Selector) > 0 && labels.SelectorFromSet(service.Spec.Selector).Matches(shared) {
			return fmt.Errorf("the Service %s selects spec.pod.labels, and would send its clients to the copy. %s", service.Name, editHelp)
		}
	}
	return nil
}
