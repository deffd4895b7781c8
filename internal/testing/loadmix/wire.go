package loadmix

import (
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/go-zookeeper/zk"
)

const (
	opClose         = -11
	opCreate        = 1
	opDelete        = 2
	opExists        = 3
	opGetData       = 4
	opSetData       = 5
	opGetACL        = 6
	opSetACL        = 7
	opChildren      = 8
	opSync          = 9
	opPing          = 11
	opChildrenStat  = 12
	opMulti         = 14
	opMultiRead     = 22
	opAddWatch      = 106
	xidEvent        = -1
	xidPing         = -2
	watchRecursive  = 1
	anyVersion      = -1
	failedOperation = -1
)

// code is the error code of a response.
type code int32

const (
	codeOK     code = 0
	codeNoNode code = -101
	// codeFull is APIERROR, with which the launcher refuses growth. ZooKeeper itself never sends it.
	codeFull code = -100
)

// Error names the code.
func (c code) Error() string { return fmt.Sprintf("the server responded with error %d", int32(c)) }

func (c code) err() error {
	if c == codeOK {
		return nil
	}
	return c
}

// record is an encoded part of a request.
type record []byte

func (r record) int(n int) record     { return binary.BigEndian.AppendUint32(r, uint32(n)) }
func (r record) text(s string) record { return append(r.int(len(s)), s...) }
func (r record) zeros(n int) record   { return append(r.int(n), make([]byte, n)...) }

func (r record) flag(set bool) record {
	if set {
		return append(r, 1)
	}
	return append(r, 0)
}

// acl encodes an ACL that permits everything to anyone. An ACL with more entries is unique to its owner.
func (r record) acl(entries int, owner string) record {
	r = r.int(entries).int(zk.PermAll).text("world").text("anyone")
	for i := 1; i < entries; i++ {
		r = r.int(zk.PermRead).text("digest").text(fmt.Sprintf("%s-%d:%028d", owner, i, i))
	}
	return r
}

// request is an operation and its arguments.
type request struct {
	op   int
	body record
}

func read(op int, path string, watch bool) request {
	return request{op, record{}.text(path).flag(watch)}
}

func multi(op int, parts []request) request {
	var body record
	for _, part := range parts {
		body = append(body.int(part.op).flag(false).int(-1), part.body...)
	}
	return request{op, body.int(-1).flag(true).int(-1)}
}

// response is valid only until its handler returns.
type response struct {
	code  code
	size  int    // of the body
	start []byte // of the body
}

func (r response) intAt(offset int) int { return int(int32(binary.BigEndian.Uint32(r.start[offset:]))) }

// multiCode returns the code of the operation that made a multi fail. The operations before it have the code 0.
func (r response) multiCode() code {
	const header = 4 + 1 + 4
	for result := range slices.Chunk(r.start, header+4) {
		if len(result) < header+4 || (response{start: result}).intAt(0) != failedOperation {
			break
		}
		if c := code(response{start: result}.intAt(header)); c != codeOK {
			return c
		}
	}
	return r.code
}

// stat decodes the response to exists.
func (r response) stat() counters {
	return counters{Version: r.intAt(32), ACLVersion: r.intAt(40), Children: r.intAt(56)}
}
