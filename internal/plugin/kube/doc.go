// Package kube connects commands to a cluster. It reads ensembles from the API server, and reaches
// their Pods by port-forwarding.
package kube
