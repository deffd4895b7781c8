// Package preview implements the plan command. It runs the operator's planner on the result of a
// dry-run apply.
package preview
