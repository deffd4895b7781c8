// Package linear checks that concurrent client operations on znodes are linearizable: each must appear to take effect at one
// instant between its call and its return. This detects lost writes, conditional updates of stale versions, and stale reads.
//
// An operation with an unknown result may take effect at any time after its call, or never.
package linear
