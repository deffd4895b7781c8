package metrics

import (
	"encoding/binary"
	"maps"
	"testing"
)

// counterFile has the counters a and b, and a text between them.
func counterFile(tb testing.TB) []byte {
	tb.Helper()
	type entry struct {
		Head  counterHead
		Name  [4]byte
		Value int64
	}
	number, text := counterHead{Length: 32, Name: 20, Type: 'J', Value: 24}, counterHead{Length: 32, Name: 20, Elements: 8, Type: 'B', Value: 24}
	content, err := binary.Append(nil, binary.NativeEndian, struct {
		Head    countersHead
		Entries [3]entry
	}{
		countersHead{Magic: [4]byte{0xca, 0xfe, 0xc0, 0xc0}, Major: 2, First: 32, Entries: 3},
		[3]entry{{number, [4]byte{'a'}, 1}, {text, [4]byte{'t'}, 2}, {number, [4]byte{'b'}, 3}},
	})
	if err != nil {
		tb.Fatal(err)
	}
	return content
}

func TestIncompleteJVMCountersAreIgnored(t *testing.T) {
	t.Parallel()
	content := counterFile(t)
	for length := range len(content) + 1 {
		want := counters{}
		if length >= 64 {
			want["a"] = 1
		}
		if length == len(content) {
			want["b"] = 3
		}
		if got := readCounters(content[:length]); !maps.Equal(got, want) {
			t.Errorf("%d bytes have %v, want %v", length, got, want)
		}
	}
}

// The agent is process 1 of its container, so a panic would stop the server.
func FuzzCounters(f *testing.F) {
	whole := counterFile(f)
	for i := range whole {
		for _, b := range []byte{0, 0xff} {
			f.Add(append(append(whole[:i:i], b), whole[i+1:]...))
		}
	}
	f.Fuzz(func(t *testing.T, content []byte) {
		if got := readCounters(content); len(got)*binary.Size(counterHead{}) > len(content) {
			t.Errorf("%d counters in %d bytes", len(got), len(content))
		}
	})
}
