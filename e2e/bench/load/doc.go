// Package load provides clients that write to an ensemble without pause, and a meter
// that measures for how long none of them had a write acknowledged. The benchmarks
// use it.
package load
