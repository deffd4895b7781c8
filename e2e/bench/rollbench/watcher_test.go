package main

import "testing"

func TestWatcherCountsLeaderChanges(t *testing.T) {
	t.Parallel()
	const (
		follower   = "Zxid: 0x300000001\nMode: follower\n"
		notServing = "This ZooKeeper instance is not currently serving requests\n"
	)
	answer := func(epoch string) string { return "Zxid: 0x" + epoch + "00000001\nMode: leader\n" }
	tests := []struct {
		name         string
		answers      [][2]string
		seen, epochs int
	}{
		{"no leader", [][2]string{{"a", notServing}, {"b", follower}}, 0, 0},
		{"one leads throughout", [][2]string{{"a", answer("3")}, {"b", follower}, {"a", answer("3")}}, 0, 0},
		{"the leader changes twice", [][2]string{{"a", answer("3")}, {"a", notServing}, {"b", answer("4")}, {"a", answer("5")}}, 2, 2},
		{"the same one is elected again", [][2]string{{"a", answer("3")}, {"a", answer("4")}}, 1, 1},
		{"a failed election", [][2]string{{"a", answer("3")}, {"b", answer("5")}}, 1, 2},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			w := &watcher{}
			for _, a := range tt.answers {
				w.note(a[0], a[1])
			}
			if seen, epochs := w.changes(); seen != tt.seen || epochs != tt.epochs {
				t.Errorf("got %d changes, %d epochs, want %d and %d", seen, epochs, tt.seen, tt.epochs)
			}
		})
	}
}
