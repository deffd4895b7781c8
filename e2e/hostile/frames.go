package main

import (
	"encoding/binary"
	"slices"
	"strings"
)

// Operations of the client protocol.
const (
	opGetData = 4
	opPing    = 11
	opClose   = -11
)

// wire encodes an int in 4 bytes, an int64 in 8, and a string without a length prefix.
func wire(parts ...any) []byte {
	var out []byte
	for _, part := range parts {
		switch part := part.(type) {
		case int:
			out = binary.BigEndian.AppendUint32(out, uint32(part))
		case int64:
			out = binary.BigEndian.AppendUint64(out, uint64(part))
		case string:
			out = append(out, part...)
		}
	}
	return out
}

// framed encodes parts with a length prefix.
func framed(parts ...any) []byte {
	body := wire(parts...)
	return append(wire(len(body)), body...)
}

// text encodes a string with a length prefix.
func text(s string) string { return string(wire(len(s), s)) }

const (
	huge     = 1<<31 - 1
	negative = -1
	// sessionTimeout is a valid timeout, in milliseconds.
	sessionTimeout = 10_000
)

// password is an encoded session password.
var password = text(strings.Repeat("p", 16))

// session is a valid connect response.
var session = framed(0, sessionTimeout, int64(1), password)

// header returns a valid response header.
func header(r request) string { return string(wire(int(r.xid), int64(1), 0)) }

// onConnect sends bytes as the connect response, and keeps the connection open.
func onConnect(bytes []byte) func(*caller) {
	return func(c *caller) {
		if c.connect() && c.send(bytes) {
			c.hang()
		}
	}
}

// onRequest accepts a session, and responds to each request with the result of answer.
func onRequest(answer func(request) []byte) func(*caller) {
	return func(c *caller) {
		if !c.connect() || !c.send(session) {
			return
		}
		for {
			r, ok := c.next()
			if !ok || !c.send(answer(r)) {
				return
			}
		}
	}
}

// always responds to every request with the same bytes.
func always(bytes []byte) func(request) []byte {
	return func(request) []byte { return bytes }
}

// replies responds with a valid header and the given body.
func replies(body ...any) func(request) []byte {
	return func(r request) []byte { return framed(slices.Insert(body, 0, any(header(r)))...) }
}

// frames are session responses that would crash a trusting client or exhaust its memory.
var frames = []response{
	{"a session of 2 GiB", onConnect(wire(huge))},
	{"a session of a negative length", onConnect(wire(negative))},
	{"a session of nothing", onConnect(wire(0))},
	{"half a session", onConnect(wire(40, 0, sessionTimeout))},
	{"a session without a password", onConnect(framed(0, sessionTimeout, int64(1)))},
	{"a time-out of nothing", onConnect(framed(0, 0, int64(1), password))},
	{"a negative time-out", onConnect(framed(0, negative, int64(1), password))},
	{"a time-out of a millisecond", onConnect(framed(0, 1, int64(1), password))},
	{"a time-out of weeks", onConnect(framed(0, huge, int64(1), password))},
	{"a password of 2 GiB", onConnect(framed(0, sessionTimeout, int64(1), huge, "pppp"))},
	{"a password of a negative length", onConnect(framed(0, sessionTimeout, int64(1), negative, "pppp"))},
	{"an event of four bytes", onConnect(slices.Concat(session, wire(4, negative)))},
	{"an event that nobody watches for", onConnect(slices.Concat(session, framed(negative, int64(negative), 0, 1, 3, text("/"))))},
	{"events without end", onRequest(always(slices.Repeat(framed(negative, int64(negative), 0, 1, 3, text("/")), 1000)))},
	{"an answer of 2 GiB", onRequest(always(wire(huge)))},
	{"an answer of a negative length", onRequest(always(wire(negative)))},
	{"an answer of nothing", onRequest(always(wire(0)))},
	{"half an answer in a session", onRequest(always(wire(100, "abc")))},
	{"an answer of eight bytes", onRequest(func(r request) []byte { return framed(int(r.xid), 0) })},
	{"an answer to another request", onRequest(func(r request) []byte { return replies()(request{xid: r.xid + 1}) })},
	{"an answer to a ping that was not sent", onRequest(always(framed(-2, int64(1), 0)))},
	{"an answer without a body", onRequest(replies())},
	{"a body of 2 GiB", onRequest(replies(huge, "text"))},
	{"a body of a negative length", onRequest(replies(-2, "text"))},
	{"a body that ends in its length", onRequest(replies("\x00\x00"))},
	{"another protocol in a session", onConnect([]byte("HTTP/1.1 400 Bad Request\r\n\r\n"))},
	{"no session", (*caller).hang},
}
