package treemodel

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/go-zookeeper/zk"
)

type verb string

const (
	create  verb = "create"
	remove  verb = "delete"
	setData verb = "setData"
	setACL  verb = "setACL"
)

type operation struct {
	verb    verb
	path    string
	data    []byte
	acl     []zk.ACL
	flags   int32
	ttl     time.Duration
	version int32
}

// request is one operation, or a multi. Its first operation must fail when it is repeated.
type request []operation

// errorWhenRepeated is the response to a request that has already taken effect.
func (r request) errorWhenRepeated() error {
	switch r[0].verb {
	case create:
		return zk.ErrNodeExists
	case remove:
		return zk.ErrNoNode
	default:
		return zk.ErrBadVersion
	}
}

func (r request) send(conn *zk.Conn) (err error) {
	switch op := r[0]; {
	case len(r) > 1:
		err = r.sendMulti(conn)
	case op.verb == remove:
		err = conn.Delete(op.path, op.version)
	case op.verb == setData:
		_, err = conn.Set(op.path, op.data, op.version)
	case op.verb == setACL:
		_, err = conn.SetACL(op.path, op.acl, op.version)
	case op.flags == zk.FlagContainer:
		// Create sends this flag with the wrong opcode, which causes a digest mismatch on every server.
		_, err = conn.CreateContainer(op.path, op.data, op.flags, op.acl)
	case op.flags == zk.FlagTTL:
		_, err = conn.CreateTTL(op.path, op.data, op.flags, op.acl, op.ttl)
	default:
		_, err = conn.Create(op.path, op.data, op.flags, op.acl)
	}
	return err
}

func (r request) sendMulti(conn *zk.Conn) error {
	ops := make([]any, len(r))
	for i, op := range r {
		switch op.verb {
		case create:
			ops[i] = &zk.CreateRequest{Path: op.path, Data: op.data, Acl: op.acl, Flags: op.flags}
		case remove:
			ops[i] = &zk.DeleteRequest{Path: op.path, Version: op.version}
		case setData:
			ops[i] = &zk.SetDataRequest{Path: op.path, Data: op.data, Version: op.version}
		case setACL:
			return zk.ErrBadArguments
		}
	}
	_, err := conn.Multi(ops...)
	return err
}

// refusals are the errors after which a request has certainly had no effect. The client library
// has no values for -5, which a lost ACL causes, and -6, the response to a disabled znode type.
var refusals = []string{
	zk.ErrNoNode.Error(), zk.ErrNodeExists.Error(), zk.ErrBadVersion.Error(), zk.ErrNotEmpty.Error(),
	zk.ErrNoAuth.Error(), zk.ErrInvalidACL.Error(), zk.ErrBadArguments.Error(), zk.ErrInvalidPath.Error(),
	zk.ErrNoChildrenForEphemerals.Error(), "unknown error: -5", "unknown error: -6",
}

var errNoResponse = errors.New("no response")

// untilAnswered repeats a call until a server accepts or refuses it, or the context ends.
func untilAnswered(ctx context.Context, call func() error) error {
	for {
		err := call()
		if err == nil || slices.Contains(refusals, err.Error()) {
			return err
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("%w: %w: %w", errNoResponse, ctx.Err(), err)
		case <-time.After(100 * time.Millisecond):
		}
	}
}
