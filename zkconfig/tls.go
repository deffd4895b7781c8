package zkconfig

import (
	"fmt"
	"slices"
	"strconv"
)

// QuorumTLS is a server's stage in the migration of quorum traffic from plaintext to TLS.
//
// Two servers can communicate only at equal or adjacent stages. Each must be able to connect to the other, because only the
// connection opened by the higher ID is kept. An ensemble therefore advances one stage per rolling update.
type QuorumTLS int8

// Quorum TLS stages.
const (
	QuorumPlain  QuorumTLS = iota // connects in plaintext, accepts plaintext
	QuorumAccept                  // connects in plaintext, accepts both
	QuorumSpeak                   // connects with TLS, accepts both
	QuorumOnly                    // connects with TLS, accepts TLS
)

var quorumTLSNames = []string{"Plain", "Accept", "Speak", "Only"}

// String is Plain, Accept, Speak or Only.
func (q QuorumTLS) String() string {
	if int(q) < 0 || int(q) >= len(quorumTLSNames) {
		return "QuorumTLS(" + strconv.Itoa(int(q)) + ")"
	}
	return quorumTLSNames[q]
}

// MarshalText returns the name of the stage.
func (q QuorumTLS) MarshalText() ([]byte, error) { return []byte(q.String()), nil }

// UnmarshalText parses the name of a stage.
func (q *QuorumTLS) UnmarshalText(text []byte) error {
	i := slices.Index(quorumTLSNames, string(text))
	if i < 0 {
		return fmt.Errorf("%q is not one of %q", text, quorumTLSNames)
	}
	*q = QuorumTLS(i)
	return nil
}

// Understands reports whether servers at the two stages can communicate.
func (q QuorumTLS) Understands(other QuorumTLS) bool { return max(q, other)-min(q, other) <= 1 }

// Properties returns the zoo.cfg properties for the stage. From [QuorumAccept] on, a key store and a trust store are also needed.
func (q QuorumTLS) Properties() Properties {
	return PropertiesOf(map[string]string{
		"sslQuorum":       strconv.FormatBool(q >= QuorumSpeak),
		"portUnification": strconv.FormatBool(q == QuorumAccept || q == QuorumSpeak),
	})
}

// ClientAccess describes which clients a server accepts. The zero value is plaintext without authentication.
type ClientAccess struct {
	// TLS means that secureClientPort is set.
	TLS bool
	// TLSOnly means that clientPort listens only on loopback.
	TLSOnly bool
	// Unadvertised means that clientPort is still reachable, but Services do not route to it.
	Unadvertised bool
	// Authenticated means that enforce.auth.enabled is set.
	Authenticated bool
}
