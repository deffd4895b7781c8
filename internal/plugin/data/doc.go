// Package data implements the commands that copy an ensemble's data: backup, backups, restore, export,
// diff and import.
package data
