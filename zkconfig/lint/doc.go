// Package lint reads a configuration as the server does, and reports the problems that the server ignores.
//
// ZooKeeper is lenient: unknown keys become unused Java system properties, many malformed numbers fall back to the default,
// and some plausible values keep a server from serving. [Read] returns the effective settings, [Validate] finds problems,
// and [Diff] reports what a change requires.
//
// The package does not use the clock, the network or the file system.
package lint
