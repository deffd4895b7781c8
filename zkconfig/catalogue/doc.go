// Package catalogue describes every ZooKeeper server property: its type, default, bounds and releases, the effect of a
// malformed value, and how it can be changed. It also suggests corrections for misspelled keys, and checks upgrade paths.
package catalogue
