// Package agentapi is the contract between the operator and the agent: paths in the Pod, the keys and content of
// records, ports, endpoints, exit codes, and the response to GET /state.
//
// The two programs are upgraded separately, and each must work with the previous release of the other. Only add to
// this package. It imports only the standard library, and is independent of versions.
package agentapi
