package main

import (
	"encoding/binary"
	"io"
	"net"
	"strings"
)

// caller is a client connection and its first four bytes: a four-letter word, or the length of a connect request.
type caller struct {
	net.Conn
	first [4]byte
}

// asksWord reports whether the caller has sent a four-letter word.
func (c *caller) asksWord() bool {
	for _, b := range c.first {
		if b < 'a' || b > 'z' {
			return false
		}
	}
	return true
}

// send reports whether the write succeeded.
func (c *caller) send(bytes []byte) bool {
	_, err := c.Write(bytes)
	return err == nil
}

// hang discards input until the connection closes or times out.
func (c *caller) hang() { _, _ = io.Copy(io.Discard, c) }

// sendForever repeats text until the connection closes or times out.
func (c *caller) sendForever(text string) {
	bytes := []byte(strings.Repeat(text, 1+(64<<10)/len(text)))
	for c.send(bytes) {
	}
}

// request is the header of each request after the connect request.
type request struct{ xid, op int32 }

// requestLimit is more than any request needs.
const requestLimit = 1 << 20

// connect reads the rest of the connect request.
func (c *caller) connect() bool {
	return c.skip(binary.BigEndian.Uint32(c.first[:]))
}

// next reads a request.
func (c *caller) next() (request, bool) {
	var head [12]byte
	if _, err := io.ReadFull(c, head[:]); err != nil {
		return request{}, false
	}
	length := binary.BigEndian.Uint32(head[:])
	if length < 8 {
		return request{}, false
	}
	r := request{xid: int32(binary.BigEndian.Uint32(head[4:])), op: int32(binary.BigEndian.Uint32(head[8:]))}
	return r, c.skip(length - 8)
}

func (c *caller) skip(length uint32) bool {
	if length > requestLimit {
		return false
	}
	_, err := io.CopyN(io.Discard, c, int64(length))
	return err == nil
}
