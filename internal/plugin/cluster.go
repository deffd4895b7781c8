package plugin

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/cli-runtime/pkg/genericclioptions"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
)

// fieldOwner is the field manager name of this program.
const fieldOwner = "kubectl-zk"

// requestTimeout limits each API request, unless --request-timeout is set.
const requestTimeout = 30 * time.Second

// cluster is a connection to the cluster and namespace that kubectl's flags select.
type cluster struct {
	client.Client
	namespace string
	pods      podAccess
}

// connector connects to the cluster that the flags select. Tests provide their own.
type connector func(*genericclioptions.ConfigFlags) (*cluster, error)

func connectWithFlags(flags *genericclioptions.ConfigFlags) (*cluster, error) {
	config, err := flags.ToRESTConfig()
	if err != nil {
		return nil, err
	}
	if config.Timeout == 0 {
		config.Timeout = requestTimeout
	}
	namespace, _, err := flags.ToRawKubeConfigLoader().Namespace()
	if err != nil {
		return nil, err
	}
	scheme, err := newScheme()
	if err != nil {
		return nil, err
	}
	c, err := client.New(config, client.Options{Scheme: scheme})
	if err != nil {
		return nil, err
	}
	server, err := newAPIServer(config)
	return &cluster{c, namespace, server}, err
}

func newScheme() (*runtime.Scheme, error) {
	scheme := runtime.NewScheme()
	for _, add := range []func(*runtime.Scheme) error{clientgoscheme.AddToScheme, v1alpha1.AddToScheme} {
		if err := add(scheme); err != nil {
			return nil, err
		}
	}
	return scheme, nil
}

// withCluster adds kubectl's flags and name completion to a command, and makes it run do on the cluster.
func withCluster(command *cobra.Command, connect connector, do func(ctx context.Context, c *cluster, arguments []string) error) *cobra.Command {
	flags := genericclioptions.NewConfigFlags(true)
	flags.AddFlags(command.Flags())
	command.RunE = func(command *cobra.Command, arguments []string) error {
		c, err := connect(flags)
		if err != nil {
			return err
		}
		return do(command.Context(), c, arguments)
	}
	if command.ValidArgsFunction == nil {
		command.ValidArgsFunction = func(command *cobra.Command, arguments []string, _ string) ([]string, cobra.ShellCompDirective) {
			if len(arguments) > 0 {
				return nil, cobra.ShellCompDirectiveNoFileComp
			}
			return ensembleNames(command.Context(), connect, flags), cobra.ShellCompDirectiveNoFileComp
		}
	}
	return command
}

// ensembleNames returns the names for shell completion, or none if they cannot be listed.
func ensembleNames(ctx context.Context, connect connector, flags *genericclioptions.ConfigFlags) []string {
	c, err := connect(flags)
	if err != nil {
		return nil
	}
	var list v1alpha1.ZooKeeperEnsembleList
	if c.List(ctx, &list, client.InNamespace(c.namespace)) != nil {
		return nil
	}
	names := make([]string, 0, len(list.Items))
	for i := range list.Items {
		names = append(names, list.Items[i].Name)
	}
	return names
}

// getEnsemble reads the ensemble that an argument names, as NAME or as TYPE/NAME.
func (c *cluster) getEnsemble(ctx context.Context, argument string) (*v1alpha1.ZooKeeperEnsemble, error) {
	kind, name, hasKind := strings.Cut(argument, "/")
	if !hasKind {
		name = argument
	} else if short, _, _ := strings.Cut(strings.ToLower(kind), "."); short != "zke" && strings.TrimSuffix(short, "s") != "zookeeperensemble" {
		return nil, fmt.Errorf("%s is no ZooKeeperEnsemble", kind)
	}
	e := &v1alpha1.ZooKeeperEnsemble{}
	err := c.Get(ctx, client.ObjectKey{Namespace: c.namespace, Name: name}, e)
	e.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(v1alpha1.Kind)) // the client clears it
	return e, err
}

// getEnsembleWithMembers reads an ensemble, and fails if its status lists no members.
func (c *cluster) getEnsembleWithMembers(ctx context.Context, argument string) (*v1alpha1.ZooKeeperEnsemble, error) {
	e, err := c.getEnsemble(ctx, argument)
	if err == nil && len(e.Status.Members) == 0 {
		err = fmt.Errorf("%s/%s has no members yet; see kubectl zk status %s", e.Namespace, e.Name, e.Name)
	}
	return e, err
}
