package agent

import (
	"encoding/binary"
	"io"
	"slices"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/internal/testing/require"
	"github.com/zkensemble/zookeeper-operator/internal/zookeeper/guards"
)

// More request types, and error codes.
const (
	wireExists, wireSetACL, wireSync, wireCheck, wireCreate2  = 3, 7, 9, 13, 15
	wireCheckWatches, wireRemoveWatches, wireCreateContainer  = 17, 18, 19
	wireDeleteContainer, wireCreateTTL, wireAuth              = 20, 21, 100
	wireCountChildren, wireSetWatches2                        = 104, 105
	codeOK, codeNoNode, codeNoAuth, codeExists, codeNoWatcher = 0, -101, -102, -110, -121
	codeNotEmpty, codeAuthRequired                            = -111, -124
	flagEphemeral, flagSequential, flagContainer, flagTTL     = 1, 2, 4, 5
)

// wireRequest is a request without its xid.
type wireRequest struct {
	kind int32
	body []byte
}

func wireAnyVersion(kind int32, parts ...[]byte) wireRequest {
	return wireRequest{kind, append(slices.Concat(parts...), wireInt(-1)...)}
}

func createRequest(path string) wireRequest { return wireRequest{wireCreate, wireCreation(path, 0)} }
func deleteRequest(path string) wireRequest { return wireAnyVersion(wireDelete, wireText(path)) }
func getRequest(path string) wireRequest    { return wireRequest{wireGetData, wirePath(path)} }
func checkRequest(path string) wireRequest  { return wireAnyVersion(wireCheck, wireText(path)) }

func setRequest(path, data string) wireRequest {
	return wireAnyVersion(wireSetData, wireText(path), wireText(data))
}

func loginRequest(login string) wireRequest {
	return wireRequest{wireAuth, slices.Concat(wireInt(0), wireText("digest"), wireText(login))}
}

// createWith has one ACL entry.
func createWith(path, data string, entry zk.ACL) wireRequest {
	return wireRequest{wireCreate, slices.Concat(wireText(path), wireText(data), wireACL(entry), wireInt(0))}
}

func wireACL(entries ...zk.ACL) []byte {
	body := wireInt(len(entries))
	for _, entry := range entries {
		body = append(body, slices.Concat(wireInt(entry.Perms), wireText(entry.Scheme), wireText(entry.ID))...)
	}
	return body
}

func wireList(paths ...string) []byte {
	list := wireInt(len(paths))
	for _, path := range paths {
		list = append(list, wireText(path)...)
	}
	return list
}

func batchRequest(kind int32, operations ...wireRequest) wireRequest {
	var body []byte
	for _, operation := range operations {
		body = slices.Concat(body, wireInt(operation.kind), []byte{0}, wireInt(-1), operation.body)
	}
	return wireRequest{kind, slices.Concat(body, wireInt(-1), []byte{1}, wireInt(-1))}
}

// guardRequest creates the record of a chroot.
func guardRequest(chroot, acl string) wireRequest {
	return createWith(guards.Path(chroot), acl, zk.WorldACL(zk.PermAll)[0]) // the launcher must not rely on this ACL
}

// guardLine gives permissions to a digest user whose password is its name.
func guardLine(permissions, user string) string {
	return permissions + " digest " + zk.DigestACL(0, user, user)[0].ID + "\n"
}

// caller is a session that can send any request, and collects the paths of its watch events.
type caller struct {
	*pipeline
	t      testing.TB
	events []string
}

// callAs opens a session with digest logins.
func (m *realPod) callAs(tb testing.TB, logins ...string) *caller {
	tb.Helper()
	m.eventually("it opens a session", m.HasSession)
	c := &caller{pipeline: openPipeline(tb, m.Ports.Client, nil, 10*time.Minute), t: tb}
	for _, login := range logins {
		c.must(loginRequest(login))
	}
	return c
}

// guardAsSuperuser returns the superuser's session after it has created the parent of the records.
func (m *realPod) guardAsSuperuser(tb testing.TB) *caller {
	tb.Helper()
	super := m.callAs(tb, "super:"+password)
	super.must(createWith(agentapi.GuardsPath, "", zk.WorldACL(0)[0]))
	return super
}

func (c *caller) submit(requests ...wireRequest) {
	c.t.Helper()
	var frames []byte
	for _, request := range requests {
		frames = append(frames, wireFrame(1, request.kind, request.body)...)
	}
	require.NoError(c.t, c.SetDeadline(time.Now().Add(time.Minute)), second(c.Write(frames)))
}

// response returns the next response. The code of a failed multi is that of the operation that failed.
func (c *caller) response(kind int32) (code int32, body []byte) {
	c.t.Helper()
	for {
		var header struct {
			Length, Xid int32
			Zxid        int64
			Code        int32
		}
		require.NoError(c.t, binary.Read(c.input, binary.BigEndian, &header))
		body = make([]byte, header.Length-16)
		require.NoError(c.t, second(io.ReadFull(c.input, body)))
		if header.Xid == eventXid {
			c.events = append(c.events, string(body[12:]))
			continue
		}
		const resultSize = 13 // a type of -1, a flag for the end, and the code twice
		for rest := body; (kind == wireMulti || kind == wireMultiRead) && header.Code == codeOK && len(rest) > resultSize && rest[0] == 0xff; rest = rest[resultSize:] {
			header.Code = int32(binary.BigEndian.Uint32(rest[5:]))
		}
		return header.Code, body
	}
}

func (c *caller) call(request wireRequest) (code int32, body []byte) {
	c.t.Helper()
	c.submit(request)
	return c.response(request.kind)
}

func (c *caller) expect(want int32, requests ...wireRequest) {
	c.t.Helper()
	for _, request := range requests {
		if got, _ := c.call(request); got != want {
			c.t.Errorf("type %d with %.200q: got code %d, want %d", request.kind, request.body, got, want)
		}
	}
}

func (c *caller) must(requests ...wireRequest) {
	c.t.Helper()
	c.expect(codeOK, requests...)
}

// catchUp returns when the server has applied all earlier writes, and has sent their events.
func (c *caller) catchUp() *caller {
	c.t.Helper()
	c.call(checkBatch("/zookeeper")) // unlike sync, a transaction is a barrier on every role
	return c
}

func checkBatch(path string) wireRequest { return batchRequest(wireMulti, checkRequest(path)) }

func (c *caller) expectEvents(want ...string) {
	c.t.Helper()
	if c.catchUp(); !slices.Equal(c.events, want) {
		c.t.Errorf("got events for %q, want %q", c.events, want)
	}
	c.events = nil
}
