// Command flux-apply applies manifests to the cluster in KUBECONFIG and waits for them, with the library that Flux
// uses for a Kustomization with "wait: true". It prints what it did to each object.
//
//	flux-apply TIMEOUT <MANIFESTS
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"time"

	"github.com/fluxcd/cli-utils/pkg/kstatus/polling"
	"github.com/fluxcd/pkg/ssa"
	"github.com/fluxcd/pkg/ssa/utils"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// interval is far shorter than Flux's, so that the wait also sees a status that is wrong only briefly.
const interval = 100 * time.Millisecond

func main() {
	kubeconfig := os.Getenv("KUBECONFIG")
	if len(os.Args) != 2 || kubeconfig == "" {
		log.Fatal("usage: KUBECONFIG=FILE flux-apply TIMEOUT <MANIFESTS")
	}
	timeout, err := time.ParseDuration(os.Args[1])
	if err == nil {
		err = run(context.Background(), kubeconfig, timeout)
	}
	if err != nil {
		log.Fatal(err)
	}
}

func run(ctx context.Context, kubeconfig string, timeout time.Duration) error {
	objects, err := utils.ReadObjects(os.Stdin)
	if err != nil {
		return fmt.Errorf("read the manifests: %w", err)
	}
	config, err := clientcmd.BuildConfigFromFlags("", kubeconfig)
	if err != nil {
		return err
	}
	config.QPS = -1 // the default limit would stretch the interval
	c, err := client.New(config, client.Options{})
	if err != nil {
		return err
	}
	owner := ssa.Owner{Field: "kustomize-controller", Group: "kustomize.toolkit.fluxcd.io"}
	flux := ssa.NewResourceManager(c, polling.NewStatusPoller(c, c.RESTMapper(), polling.Options{}), owner)
	flux.SetOwnerLabels(objects, "zookeeper", "flux-system")
	changes, err := flux.ApplyAllStaged(ctx, objects, ssa.DefaultApplyOptions())
	if err != nil {
		return err
	}
	fmt.Println(changes)
	return flux.WaitForSetWithContext(ctx, changes.ToObjMetadataSet(), ssa.WaitOptions{Interval: interval, Timeout: timeout, FailFast: true})
}
