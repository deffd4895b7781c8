package keyring

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/internal/testing/certs"
	"github.com/zkensemble/zookeeper-operator/internal/testing/prereq"
)

// model is an ensemble whose members install keys at times of their own. Keys are numbers
// from 1 on, and sets of them bits.
type model struct {
	staged  staged
	members [2]server
	made    uint8  // keys until now
	late    staged // what an operator decided, and has yet to write
	waits   bool   // there is such a thing
	given   uint8  // the key of a user that is wished for, or 0
}

type staged struct {
	shown, next uint8
	accepted    uint16
}

// server is a member with the keys that its server uses, zero where it does not run.
type server struct {
	shown    uint8
	accepted uint16
}

// Two keys are a user's, of one name and one issuer. The operator never makes that many.
const firstGiven, secondGiven = 12, 13

func bit(key uint8) uint16 { return 1 << key }

// someKeys are made once, since that takes longer than all else.
var someKeys = sync.OnceValue(func() (made [14]*Key) {
	for i := range firstGiven {
		key, err := NewKey(time.Now())
		if err != nil {
			panic(err)
		}
		made[i] = key
	}
	company, err := certs.New("company")
	for i := firstGiven; i <= secondGiven && err == nil; i++ {
		var pair certs.Pair
		if pair, err = company.Issue("zookeeper", time.Hour); err == nil {
			made[i], err = ReadGiven(map[string][]byte{agentapi.Certificate: pair.Certificate, agentapi.PrivateKey: pair.Key}, time.Now())
		}
	}
	if err != nil {
		panic(err)
	}
	return made
})

func keyOf(number uint8) *Key {
	if number == 0 {
		return nil
	}
	return someKeys()[number]
}

func certificatesOf(set uint16) (all [][]byte) {
	for key, k := range someKeys() {
		if set&bit(uint8(key)) != 0 {
			all = append(all, k.Certificate)
		}
	}
	return all
}

func numberOf(certificate []byte) uint8 {
	made := someKeys()
	return uint8(slices.IndexFunc(made[:], func(k *Key) bool { return bytes.Equal(k.Certificate, certificate) }))
}

// said keeps what servers say, since signs take long to make.
var said sync.Map

// says is what the agent of a server tells of it.
func (s server) says() Member {
	known, _ := said.Load(s)
	if m, is := known.(Member); is {
		return m
	}
	m := Member{&agentapi.Certificates{Shown: keyOf(s.shown).Certificate}}
	for _, c := range parse(Ring{Accepted: certificatesOf(s.accepted)}.trusted()) {
		m.Accepted = append(m.Accepted, agentapi.Fingerprint(c.RawSubject))
	}
	said.Store(s, m)
	return m
}

func (s staged) ring() Ring {
	return Ring{Shown: keyOf(s.shown), Next: keyOf(s.next), Accepted: certificatesOf(s.accepted)}
}

func stagedOf(r Ring) (s staged) {
	if r.Shown != nil {
		s.shown = numberOf(r.Shown.Certificate)
	}
	if r.Next != nil {
		s.next = numberOf(r.Next.Certificate)
	}
	for _, der := range r.Accepted {
		s.accepted |= bit(numberOf(der))
	}
	return s
}

func (w *model) wish() Wish { return Wish{Given: w.given != 0, Key: keyOf(w.given)} }

// turn has an operator look at the model and decide.
func (w *model) turn(old bool) (staged, bool) {
	var members []Member
	for _, s := range w.members {
		if s.shown != 0 {
			members = append(members, s.says())
		}
	}
	now := time.Now()
	if old {
		now = now.Add(life)
	}
	next, turned, err := w.staged.ring().Turn(members, w.wish(), now, func(time.Time) (*Key, error) {
		w.made++
		return keyOf(w.made), nil
	})
	if err != nil {
		panic(err)
	}
	return stagedOf(next), turned
}

// strangers names two members that do not accept each other, "" where there are none.
func (w *model) strangers() string {
	if both := bit(firstGiven) | bit(secondGiven); w.staged.accepted&both == both {
		return "of two certificates with one name a server knows the last alone"
	}
	for _, one := range w.members {
		for _, other := range w.members {
			if one.shown != 0 && other.shown != 0 && other.accepted&bit(one.shown) == 0 {
				return fmt.Sprintf("one shows %d, the other accepts %b", one.shown, other.accepted)
			}
		}
	}
	return ""
}

// follow is everything that can follow. Once most keys are made nothing more is lost, grows old
// or is wished for.
func (w model) follow(most uint8, wishes []uint8, next func(string, model)) {
	for _, given := range wishes {
		if wished := w; w.made < most {
			wished.given = given
			next(fmt.Sprintf("key %d is wished for", given), wished)
		}
	}
	for _, old := range []bool{false, true} {
		if old && w.made >= most {
			continue
		}
		now := w
		is, turned := now.turn(old)
		if !turned {
			continue
		}
		now.staged, now.late, now.waits = is, staged{}, false
		next("the operator stages the next step", now)
		if !w.waits {
			late := w
			late.made, late.late, late.waits = now.made, is, true
			next("an operator decides, and is late", late)
		}
	}
	if w.waits {
		written := w
		written.staged, written.late, written.waits = w.late, staged{}, false
		next("the late operator writes", written)
	}
	if w.made < most && w.staged != (staged{}) {
		lost := w
		lost.staged, lost.late, lost.waits = staged{}, staged{}, false
		next("the Secret is lost", lost)
	}
	for i, s := range w.members {
		changed := w
		switch {
		case s.shown == 0 && w.staged.shown != 0:
			changed.members[i] = server{w.staged.shown, w.staged.accepted}
			next(fmt.Sprintf("member %d starts", i), changed)
		case s.shown != 0:
			changed.members[i] = server{}
			next(fmt.Sprintf("the Pod of member %d is lost", i), changed)
			if w.staged.accepted != 0 && w.staged.accepted != s.accepted {
				changed.members[i] = server{s.shown, w.staged.accepted}
				next(fmt.Sprintf("member %d accepts what is staged", i), changed)
			}
			if w.staged.shown != 0 && w.staged.shown != s.shown && w.staged.accepted == s.accepted {
				changed.members[i] = server{w.staged.shown, s.accepted}
				next(fmt.Sprintf("member %d shows what is staged", i), changed)
			}
		}
	}
}

// settles lets every member install what is staged, and operators go on.
func (w model) settles() model {
	w.waits, w.late = false, staged{}
	for range 16 {
		for i, s := range w.members {
			if w.staged.accepted != 0 && s.shown != 0 {
				w.members[i].accepted = w.staged.accepted
			}
			if w.staged.shown != 0 {
				w.members[i] = server{w.staged.shown, w.staged.accepted}
			}
		}
		if is, turned := w.turn(false); turned {
			w.staged = is
		}
	}
	return w
}

// Any two members that run accept each other, whenever keys grow old, Pods and the Secret are
// lost, and operators are late; and in the end there is one key.
func TestMembersAlwaysAcceptEachOther(t *testing.T) {
	t.Parallel()
	explore(t, 4, nil)
}

// The same holds whenever a user gives a key, renews it or takes it back, and the members end with it.
func TestMembersAcceptEachOtherWithGivenKeys(t *testing.T) {
	t.Parallel()
	prereq.Slow(t, "simulates many key rotations")
	explore(t, 2, []uint8{0, firstGiven, secondGiven})
}

func explore(t *testing.T, most uint8, wishes []uint8) {
	t.Helper()
	first := model{}
	came, queue := map[model]string{first: "in the beginning"}, []model{first}
	for len(queue) > 0 {
		w := queue[0]
		queue = queue[1:]
		if broken := w.strangers(); broken != "" {
			t.Fatalf("%s: %+v: %s", broken, w, came[w])
		}
		end := w.settles()
		one := staged{shown: end.staged.shown, accepted: bit(end.staged.shown)}
		if want := (server{one.shown, one.accepted}); one.shown == 0 || !end.staged.ring().Meets(w.wish(), time.Now()) || end.staged != one || end.members != [2]server{want, want} {
			t.Fatalf("%+v ends as %+v", w, end)
		}
		w.follow(most, wishes, func(event string, to model) {
			if _, known := came[to]; !known {
				came[to], queue = came[w]+"\n"+event, append(queue, to)
			}
		})
	}
	if len(came) < 1000 {
		t.Errorf("only %d states were visited", len(came))
	}
}

// A member that says nothing delays each step, and is known to.
func TestWhoSaysNothingDelays(t *testing.T) {
	t.Parallel()
	never := func(time.Time) (*Key, error) { return nil, errors.New("no key is needed") }
	silent := []Member{{}}
	for name, ring := range map[string]staged{
		"to accept the next key": {shown: 1, next: 2, accepted: 0b110},
		"to show it":             {shown: 2, accepted: 0b110},
	} {
		r := ring.ring()
		if _, turned, err := r.Turn(silent, Wish{}, time.Now(), never); turned || err != nil || !r.Delays(silent[0]) {
			t.Errorf("%s: turned %t, %v", name, turned, err)
		}
	}
	if _, turned, err := (Ring{}).Turn(silent, Wish{}, time.Now(), never); turned || err != nil {
		t.Errorf("after a loss: turned %t, %v", turned, err)
	}
}

// After a loss no new member can start, so one that says nothing does not keep the next key from
// being shown.
func TestTheWayOutOfALossWaitsForNobodySilent(t *testing.T) {
	t.Parallel()
	lost := staged{next: 2, accepted: 0b110}
	for _, accepted := range []uint16{0b10, 0b110} {
		next, turned, err := lost.ring().Turn([]Member{{}, server{1, accepted}.says()}, Wish{}, time.Now(), NewKey)
		if want := accepted == 0b110; err != nil || turned != want || turned && stagedOf(next) != (staged{shown: 2, accepted: 0b110}) {
			t.Errorf("with %b accepted: turned %t to %+v, %v", accepted, turned, stagedOf(next), err)
		}
	}
}

// A Secret that is put back to an older state brings a key that the members do not know. It is
// shown once they accept it.
func TestAnOlderKeyIsTreatedAsANewOne(t *testing.T) {
	t.Parallel()
	w := model{made: 3, staged: staged{shown: 1, accepted: 0b10}, members: [2]server{{2, 0b100}, {2, 0b100}}}
	next, turned := w.turn(false)
	if want := (staged{next: 1, accepted: 0b110}); !turned || next != want {
		t.Errorf("turned %t to %+v, want %+v", turned, next, want)
	}
	if end := w.settles(); end.staged != (staged{shown: 1, accepted: 0b10}) {
		t.Errorf("it ends as %+v", end)
	}
	full := staged{shown: 1, accepted: 0b111111110}
	if _, turned, _ := full.ring().Turn([]Member{server{10, 0b10}.says()}, Wish{}, time.Now(), NewKey); turned {
		t.Error("members that always show another key make others accept any number")
	}
	one := staged{shown: 1, accepted: 0b10}
	if _, turned, _ := one.ring().Turn([]Member{server{2, 0b10}.says(), server{1, 0b10}.says()}, Wish{}, time.Now(), NewKey); turned {
		t.Error("a key that one member alone shows is accepted by the others")
	}
}

func TestARingIsReadAsItWasWritten(t *testing.T) {
	t.Parallel()
	now := time.Now()
	ring := Ring{}
	for _, step := range []string{"the first key", "the next one", "after it is shown"} {
		ring.Shown, ring.Next = ring.Next, ring.Shown
		key, err := NewKey(now)
		if err != nil {
			t.Fatal(err)
		}
		ring.Next, ring.Accepted = key, append(ring.Accepted, key.Certificate)
		if diff := cmp.Diff(ring.Data(nil), Read(ring.Data(nil)).Data(nil)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", step, diff)
		}
		if key.isOld(now.Add(life/2)) || !key.isOld(now.Add(life/4*3)) {
			t.Errorf("the key is from %v until %v", key.leaf.NotBefore, key.leaf.NotAfter)
		}
	}
	for name, change := range map[string]func(map[string][]byte){
		"no certificates": func(data map[string][]byte) { delete(data, agentapi.QuorumTrust) },
		"others": func(data map[string][]byte) {
			data[agentapi.QuorumTrust] = Ring{Accepted: [][]byte{{1}}}.Data(nil)[agentapi.QuorumTrust]
		},
		"half a key": func(data map[string][]byte) { data[agentapi.QuorumPair] = data[agentapi.QuorumPair][:100] },
	} {
		data := ring.Data(nil)
		change(data)
		if got := Read(data); got.Shown != nil || got.Next != nil || got.Accepted != nil {
			t.Errorf("with %s it is read as %+v", name, got)
		}
	}
}

// What somebody else keeps in the Secret is left there, and does no harm.
func TestWhatOthersKeepInTheSecretStays(t *testing.T) {
	t.Parallel()
	ring := staged{shown: 1, accepted: 0b10}.ring()
	data := ring.Data(map[string][]byte{"note": []byte("theirs"), nextKey: []byte("ours")})
	if string(data["note"]) != "theirs" || data[nextKey] != nil || stagedOf(Read(data)) != stagedOf(ring) {
		t.Errorf("the Secret holds %q", data)
	}
}

// Each member is client and server with the key, by nothing but its certificate.
func TestAKeyIsGoodForBothSides(t *testing.T) {
	t.Parallel()
	key, err := NewKey(time.Now())
	if err != nil {
		t.Fatal(err)
	}
	pair := Ring{Shown: key, Accepted: [][]byte{key.Certificate}}.Data(nil)[agentapi.QuorumPair]
	loaded, err := tls.X509KeyPair(pair, pair)
	if err != nil {
		t.Fatal(err)
	}
	pool := x509.NewCertPool()
	pool.AddCert(loaded.Leaf)
	for _, usage := range []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth} {
		if _, err := loaded.Leaf.Verify(x509.VerifyOptions{Roots: pool, KeyUsages: []x509.ExtKeyUsage{usage}}); err != nil {
			t.Error(err)
		}
	}
}
