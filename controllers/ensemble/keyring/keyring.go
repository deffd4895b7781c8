// Package keyring decides which key the members of an ensemble show one another when they
// speak TLS, and which they accept.
//
// All members show the same key, which nobody else has, and accept nothing but its
// certificate. So whoever speaks with them is a member, whatever other authorities there are,
// also where a user gives the key and an authority has signed it.
//
// A key is replaced without a restart. Each member installs what is staged at a time of its
// own, so there are three steps, and each begins when the servers themselves were seen to
// have taken the one before: all accept the next key, then all show it, then nobody accepts
// the last one any more. In between, any two members can speak with each other.
package keyring

import (
	"bytes"
	"cmp"
	"crypto/x509"
	"slices"
	"time"

	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
)

// Ring is what is staged for the members.
type Ring struct {
	// Shown is the key that members show. It is nil after a loss, until those that run accept
	// the next one. They go on with the key that they have, and no new member can start.
	Shown *Key
	// Next is the key that follows, nil where none is due.
	Next *Key
	// Accepted are the certificates that members accept of one another, in DER.
	Accepted [][]byte
}

// mostAccepted bounds how many certificates are accepted, whatever members say that they show.
const mostAccepted = 8

// Member is what is known of a member whose server may run and speak TLS: nothing of one that
// does not say.
type Member struct{ *agentapi.Certificates }

func (m Member) accepts(k *Key) bool {
	return m.Certificates != nil && slices.Contains(m.Accepted, agentapi.Fingerprint(markOf(k.leaf)))
}

func (m Member) shows(k *Key) bool {
	return m.Certificates != nil && bytes.Equal(m.Shown, k.Certificate)
}

// IsSettled reports whether all members have the key, and accept no other.
func (r Ring) IsSettled() bool { return r.Shown != nil && r.Next == nil && len(r.Accepted) == 1 }

// Meets reports whether the ring is settled, with a key that a wish leaves it.
func (r Ring) Meets(wish Wish, now time.Time) bool {
	return r.IsSettled() && wish.isMetBy(r.Shown, now)
}

// IsUsedBy reports whether a member was seen to show the key, and to accept it.
func (r Ring) IsUsedBy(m Member) bool {
	return r.Shown != nil && m.shows(r.Shown) && m.accepts(r.Shown)
}

// Delays reports whether a member does not use yet what is staged. One that does not say delays
// every step but the way out of a loss.
func (r Ring) Delays(m Member) bool {
	switch {
	case r.Next != nil && r.Shown == nil && m.Certificates == nil:
		return false
	case r.Next != nil:
		return !m.accepts(r.Next)
	case r.Shown != nil && len(r.Accepted) > 1:
		return !m.shows(r.Shown)
	default:
		return r.Shown != nil && m.Certificates != nil && (!m.shows(r.Shown) || len(m.Accepted) > 1+len(r.signs()))
	}
}

// Turn is the ring that follows on the way to a wish, and whether it is another one.
func (r Ring) Turn(members []Member, wish Wish, now time.Time, newKey func(time.Time) (*Key, error)) (next Ring, turned bool, err error) {
	if r.Shown == nil && r.Next == nil {
		return r.afterLoss(members, wish, now, newKey)
	}
	switch unknown := r.unknownOf(members, false); {
	case len(unknown) > 0 && len(r.Accepted)+len(unknown) <= mostAccepted:
		// Somebody put an older state back. Its keys are new to the members.
		return Ring{Next: cmp.Or(r.Next, r.Shown), Accepted: slices.Concat(r.Accepted, unknown)}, true, nil
	case r.Shown != nil && wish.takesBack(r.Next):
		// Nobody shows it yet, and perhaps no server can read it.
		isNext := func(der []byte) bool { return bytes.Equal(der, r.Next.Certificate) }
		return Ring{Shown: r.Shown, Accepted: slices.DeleteFunc(slices.Clone(r.Accepted), isNext)}, true, nil
	case r.IsSettled() && !wish.isMetBy(r.Shown, now):
		next, err = r.renewed(nil, wish.Key, now, newKey)
		return next, err == nil, err
	case slices.ContainsFunc(members, r.Delays):
		return r, false, nil
	case r.Next != nil:
		return Ring{Shown: r.Next, Accepted: r.Accepted}, true, nil
	case len(r.Accepted) > 1:
		return Ring{Shown: r.Shown, Accepted: [][]byte{r.Shown.Certificate}}, true, nil
	default:
		return r, false, nil
	}
}

// afterLoss is the turn of a ring without a key, as the first one is too.
func (r Ring) afterLoss(members []Member, wish Wish, now time.Time, newKey func(time.Time) (*Key, error)) (next Ring, turned bool, err error) {
	switch unknown := r.unknownOf(members, true); {
	case len(members) == 0:
		next, err = r.renewed(nil, wish.Key, now, newKey)
		next.Shown, next.Next = next.Next, nil
	case len(unknown) == 0:
		return r, false, nil // nobody has said yet which key it was
	default:
		next, err = r.renewed(unknown, nil, now, newKey) // no member can start meanwhile, so with a key that is known to work
	}
	return next, err == nil, err
}

// renewed is the ring with a key that is yet to be accepted: the given one, or else a new one. A
// server cannot accept two certificates of one subject, so a new key comes between those too.
func (r Ring) renewed(unknown [][]byte, key *Key, now time.Time, newKey func(time.Time) (*Key, error)) (_ Ring, err error) {
	accepted := slices.Concat(r.Accepted, unknown)
	if key == nil || isTaken(accepted, key.leaf) {
		if key, err = newKey(now); err != nil {
			return r, err
		}
	}
	return Ring{Shown: r.Shown, Next: key, Accepted: append(accepted, key.Certificate)}, nil
}

// unknownOf are the certificates that members show and the ring does not have. After a loss
// each of them counts, and else what most members show: one member alone may be lying. None
// takes the place of another one by its subject.
func (r Ring) unknownOf(members []Member, lost bool) (unknown [][]byte) {
	for _, m := range members {
		if m.Certificates == nil || contains(r.Accepted, m.Shown) || contains(unknown, m.Shown) {
			continue
		}
		same := 0
		for _, other := range members {
			if other.Certificates != nil && bytes.Equal(other.Shown, m.Shown) {
				same++
			}
		}
		shown, err := x509.ParseCertificate(m.Shown)
		if (lost || same > len(members)/2) && err == nil && !isSign(m.Shown) && !isTaken(slices.Concat(r.Accepted, unknown), shown) {
			unknown = append(unknown, m.Shown)
		}
	}
	return unknown
}

func contains(certificates [][]byte, der []byte) bool {
	return slices.ContainsFunc(certificates, func(c []byte) bool { return bytes.Equal(c, der) })
}
