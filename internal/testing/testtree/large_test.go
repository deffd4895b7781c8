package testtree

import (
	"bytes"
	"testing"
)

// A benchmark writes the tree once for each member, and expects equal members.
func TestLargeRepeatsItsData(t *testing.T) {
	t.Parallel()
	_, first := Large(10).Znode(1)
	_, again := Large(10).Znode(1)
	_, other := Large(10).Znode(2)
	if !bytes.Equal(first, again) || bytes.Equal(first, other) {
		t.Errorf("got %x, then %x, and %x for another znode", first, again, other)
	}
}
