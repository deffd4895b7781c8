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

// fieldOwner is what the API server calls this program in the objects that it changes.
const fieldOwner = "kubectl-zk"

// requestTimeout bounds each question to the API server, unless --request-timeout does.
const requestTimeout = 30 * time.Second

// cluster is the cluster that a command is about, as the flags of kubectl name it.
type cluster struct {
	client.Client
	namespace string
	pods      podAccess
}

// connector finds the cluster that some flags name. Tests have another one.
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

// withCluster gives a command the flags of kubectl, and what it does a cluster.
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

// ensembleNames are those that a shell can complete; none where the cluster gives none.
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

// getEnsemble reads an ensemble by the name that was typed, with or without its type, as
// "kubectl get -o name" prints it.
func (c *cluster) getEnsemble(ctx context.Context, argument string) (*v1alpha1.ZooKeeperEnsemble, error) {
	kind, name, hasKind := strings.Cut(argument, "/")
	if !hasKind {
		name = argument
	} else if short, _, _ := strings.Cut(strings.ToLower(kind), "."); short != "zke" && strings.TrimSuffix(short, "s") != "zookeeperensemble" {
		return nil, fmt.Errorf("%s is no ZooKeeperEnsemble", kind)
	}
	e := &v1alpha1.ZooKeeperEnsemble{}
	err := c.Get(ctx, client.ObjectKey{Namespace: c.namespace, Name: name}, e)
	e.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(v1alpha1.Kind)) // which the client drops
	return e, err
}

// getEnsembleWithMembers reads an ensemble whose members are to be asked. One that has none is an error.
func (c *cluster) getEnsembleWithMembers(ctx context.Context, argument string) (*v1alpha1.ZooKeeperEnsemble, error) {
	e, err := c.getEnsemble(ctx, argument)
	if err == nil && len(e.Status.Members) == 0 {
		err = fmt.Errorf("%s/%s has no members yet; see kubectl zk status %s", e.Namespace, e.Name, e.Name)
	}
	return e, err
}
