package main

import (
	"fmt"
	"strings"
	"time"
)

// notServing is the response of a server without a quorum.
const notServing = "This ZooKeeper instance is not currently serving requests\n"

// state formats the mntr lines that every server reports.
const state = "zk_version\t3.9.5-hostile, built on never\nzk_server_state\t%s\nzk_peer_state\t%s - broadcast\nzk_quorum_size\t3\n"

// leading formats the additional mntr lines of a leader.
const leading = "zk_synced_followers\t2\nzk_synced_non_voting_followers\t0\nzk_leader_uptime\t%d\n"

// sends responds with text once.
func sends(text string) func(*caller) {
	return func(c *caller) { c.send([]byte(text)) }
}

// repeats responds with text endlessly.
func repeats(text string) func(*caller) {
	return func(c *caller) { c.sendForever(text) }
}

func prefixThenRepeat(text, then string) func(*caller) {
	return func(c *caller) {
		if c.send([]byte(text)) {
			c.sendForever(then)
		}
	}
}

// names are the per-namespace metrics of many top-level znodes.
var names = strings.Repeat("zk_sum_a-name-at-the-root_write_per_namespace\t1\n", 40_000)

// validWord sends a valid but very long response for the leader or a follower in an ensemble of three.
func (s *server) validWord(c *caller) {
	switch {
	case string(c.first[:]) == "ruok":
		c.send([]byte("imok"))
	case s.ordinal == 0:
		c.send([]byte(fmt.Sprintf(state, "leader", "leading") + names + fmt.Sprintf(leading, time.Since(s.began).Milliseconds())))
	default:
		c.send([]byte(names + fmt.Sprintf(state, "follower", "following")))
	}
}

// followerStatus is every member's answer to srvr. The operator polls with srvr, and sends mntr to all
// serving members if none of them leads.
var followerStatus = response{"the status of a follower", sends("Zookeeper version: 3.9.5-hostile, built on never\nZxid: 0x100000000\nMode: follower\n")}

// garbledStatuses alternates garbage with valid answers to srvr, so that the operator also sends mntr.
func garbledStatuses() []response {
	responses := make([]response, 0, 2*len(garbage))
	for _, t := range garbage {
		responses = append(responses, followerStatus, response{t.name + ", for srvr", t.write})
	}
	return responses
}

// escape has terminal control characters.
const escape = "\x1b[2J\x1b[31m\a\x00\u202e"

// garbage are invalid responses to four-letter words.
var garbage = []response{
	{"lines without end", repeats("zk_sum_lock\t1.0\n")},
	{"a line without end", repeats("x")},
	{"empty lines without end", repeats("\n")},
	{"a key without end", prefixThenRepeat("zk_", "x")},
	{"a state without end", prefixThenRepeat("zk_server_state\tleader", "x")},
	{"a leader without end", prefixThenRepeat(fmt.Sprintf(state, "leader", "leading"), "zk_sum_lock\t1.0\n")},
	{"half an answer", sends(fmt.Sprintf(state, "leader", "leading") + "zk_synced")},
	{"half a refusal", sends(notServing[:20])},
	{"a refusal without end", prefixThenRepeat(strings.TrimSpace(notServing), " ")},
	{"nothing", sends("")},
	{"silence", (*caller).hang},
	{"a letter now and then", sendSlowly},
	{"another protocol", sends("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok")},
	{"binary", sends("\xff\xfe\x00\x00\x7f\xff\xff\xff" + strings.Repeat("\x80", 100))},
	{"a version of a mebibyte", sends("zk_version\t" + strings.Repeat("9.", 1<<19) + "\nzk_server_state\tleader\n")},
	{"a version that moves the cursor", sends("zk_version\t3.9.5" + escape + "\nzk_server_state\tfollower\nzk_peer_state\tfollowing - broadcast\nzk_quorum_size\t3\n")},
	{"a state that moves the cursor", sends("zk_version\t3.9.5-a\nzk_server_state\tleader" + escape + "\n")},
	{"numbers that are none", sends(fmt.Sprintf(state, "leader", "leading") + "zk_synced_followers\tNaN\nzk_synced_non_voting_followers\t-1e300\nzk_leader_uptime\tInf\n")},
	{"more followers than there are numbers", sends(fmt.Sprintf(state, "leader", "leading") + "zk_synced_followers\t99999999999999999999\n" +
		"zk_synced_non_voting_followers\t-9223372036854775808\nzk_leader_uptime\t9223372036854775807\n")},
}

// sendSlowly sends one byte at a time, so that no single read times out.
func sendSlowly(c *caller) {
	ticker := time.NewTicker(100 * time.Millisecond)
	defer ticker.Stop()
	for range ticker.C {
		if !c.send([]byte("z")) {
			return
		}
	}
}
