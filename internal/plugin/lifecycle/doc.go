// Package lifecycle implements the commands that change one field of an ensemble: approve, pause, resume,
// stop, start, restart and scale.
package lifecycle
