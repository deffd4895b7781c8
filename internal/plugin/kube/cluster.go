package kube

import (
	"context"
	"fmt"
	"path"
	"reflect"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/cli-runtime/pkg/genericclioptions"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/internal/plugin/cli"
)

// FieldOwner is the field manager name of this program.
const FieldOwner = "kubectl-zk"

// requestTimeout limits each API request, unless --request-timeout is set.
const requestTimeout = 30 * time.Second

// Cluster is a connection to the cluster and namespace that kubectl's flags select.
type Cluster struct {
	client.Client
	Namespace string
	Pods      PodAccess
	Commands  Executor
	// Target is set by [WithCluster].
	Target cli.Target
}

// Connector connects to the cluster that the flags select. Tests provide their own.
type Connector func(*genericclioptions.ConfigFlags) (*Cluster, error)

// Connect is the [Connector] for a real cluster.
func Connect(flags *genericclioptions.ConfigFlags) (*Cluster, error) {
	config, err := flags.ToRESTConfig()
	if err != nil {
		return nil, fmt.Errorf("load the kubeconfig: %w", err)
	}
	if config.Timeout == 0 {
		config.Timeout = requestTimeout
	}
	// The API server limits the rate. Near a deadline, the client's limiter fails with an error that is not a timeout.
	config.QPS = -1
	namespace, _, err := flags.ToRawKubeConfigLoader().Namespace()
	if err != nil {
		return nil, fmt.Errorf("read the namespace from the kubeconfig: %w", err)
	}
	scheme, err := NewScheme()
	if err != nil {
		return nil, err
	}
	c, err := client.New(config, client.Options{Scheme: scheme})
	if err != nil {
		return nil, fmt.Errorf("create the API client: %w", err)
	}
	server, err := newAPIServer(config)
	if err != nil {
		return nil, fmt.Errorf("create the client for Pod logs and port-forwarding: %w", err)
	}
	return &Cluster{Client: c, Namespace: namespace, Pods: server, Commands: server}, nil
}

// NewScheme returns a scheme with the built-in kinds and those of the operator.
func NewScheme() (*runtime.Scheme, error) {
	scheme := runtime.NewScheme()
	for _, add := range []func(*runtime.Scheme) error{clientgoscheme.AddToScheme, v1alpha1.AddToScheme} {
		if err := add(scheme); err != nil {
			return nil, fmt.Errorf("register the API types: %w", err)
		}
	}
	return scheme, nil
}

// WithCluster adds kubectl's flags and name completion to a command, and makes it run do on the cluster.
func WithCluster(command *cobra.Command, connect Connector, do func(ctx context.Context, c *Cluster, arguments []string) error) *cobra.Command {
	flags := genericclioptions.NewConfigFlags(true)
	kubectlFlags := pflag.NewFlagSet("kubectl", pflag.ContinueOnError)
	flags.AddFlags(kubectlFlags)
	addKubectlFlags(command, kubectlFlags)
	command.RunE = func(command *cobra.Command, arguments []string) error {
		c, err := connect(flags)
		if err != nil {
			return err
		}
		targeted := *c
		if c.Target.Namespace == "" { // otherwise another command has called this one
			targeted.Target = targetOf(c.Namespace, kubectlFlags, arguments)
		}
		return targeted.Target.QualifyError(do(command.Context(), &targeted, arguments))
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

// targetOf omits flags with credentials, such as --token.
func targetOf(namespace string, flags *pflag.FlagSet, arguments []string) cli.Target {
	t := cli.Target{Namespace: namespace}
	if len(arguments) > 0 {
		t.Ensemble = path.Base(arguments[0])
	}
	for _, name := range []string{"kubeconfig", "context", "cluster", "server", "user", "as"} {
		if flags.Changed(name) {
			t.Flags = append(t.Flags, "--"+name+"="+flags.Lookup(name).Value.String())
		}
	}
	return t
}

// ensembleNames returns the names for shell completion, or none if they cannot be listed.
func ensembleNames(ctx context.Context, connect Connector, flags *genericclioptions.ConfigFlags) []string {
	c, err := connect(flags)
	if err != nil {
		return nil
	}
	var list v1alpha1.ZooKeeperEnsembleList
	if c.List(ctx, &list, client.InNamespace(c.Namespace)) != nil {
		return nil
	}
	names := make([]string, 0, len(list.Items))
	for i := range list.Items {
		names = append(names, list.Items[i].Name)
	}
	return names
}

// GetIfExists reads an object that may not exist.
func (c *Cluster) GetIfExists(ctx context.Context, namespace, name string, into client.Object) (exists bool, err error) {
	err = c.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, into)
	if client.IgnoreNotFound(err) != nil {
		return false, fmt.Errorf("read %s %s: %w", reflect.TypeOf(into).Elem().Name(), name, err)
	}
	return err == nil, nil
}
