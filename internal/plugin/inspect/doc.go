// Package inspect implements the read-only commands: status, why, top, logs, bundle, connection, version,
// check and the four-letter words.
package inspect
