package main

import (
	"bufio"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"

	"github.com/go-zookeeper/zk"

	"github.com/zkensemble/zookeeper-operator/internal/testing/testtree"
)

// The digest credentials that protect a part of the sample tree.
const sampleUser, samplePassword = "owner", "sample"

// sample creates znodes with different ACLs, sizes and versions below /sample.
func sample(ctx context.Context, server string) error {
	return asSampleUser(ctx, server, func(conn *zk.Conn) error {
		private := zk.DigestACL(zk.PermAll, sampleUser, samplePassword)
		for _, znode := range []struct {
			path  string
			data  []byte
			flags int32
			acl   []zk.ACL
		}{
			{"/sample", nil, 0, zk.WorldACL(zk.PermAll)},
			{"/sample/private", []byte("secret"), 0, private},
			{"/sample/private/größe", make([]byte, 500_000), 0, append(zk.WorldACL(zk.PermRead), private...)},
			{"/sample/queue-", []byte{}, zk.FlagSequence, zk.WorldACL(zk.PermRead)},
			{"/sample/deleted", nil, 0, private},
		} {
			if _, err := conn.Create(znode.path, znode.data, znode.flags, znode.acl); err != nil {
				return fmt.Errorf("create %s: %w", znode.path, err)
			}
		}
		if _, err := conn.Set("/sample/private", []byte("changed"), 0); err != nil {
			return err
		}
		if _, err := conn.SetACL("/sample", append(zk.WorldACL(zk.PermRead), private...), 0); err != nil {
			return err
		}
		return conn.Delete("/sample/deleted", 0)
	})
}

// tree prints the data hash, ACL and stat of every znode at or below a path.
func tree(ctx context.Context, out io.Writer, server, top string) error {
	return asSampleUser(ctx, server, func(conn *zk.Conn) error {
		buffered := bufio.NewWriter(out) // Flush returns the first error
		err := testtree.Walk(conn, top, func(path string, z testtree.Znode) {
			fmt.Fprintf(buffered, "%s %x %v %+v\n", path, sha256.Sum256([]byte(z.Data)), z.ACL, z.Stat)
		})
		return errors.Join(err, buffered.Flush())
	})
}

func asSampleUser(ctx context.Context, server string, f func(*zk.Conn) error) error {
	return once(ctx, server, func(conn *zk.Conn) error {
		if err := conn.AddAuth("digest", []byte(sampleUser+":"+samplePassword)); err != nil {
			return fmt.Errorf("authenticate: %w", err)
		}
		return f(conn)
	})
}
