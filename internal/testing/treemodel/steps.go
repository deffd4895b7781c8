package treemodel

import (
	"fmt"
	"slices"
	"time"

	"github.com/go-zookeeper/zk"
)

const (
	shortTTL = time.Second
	longTTL  = 30 * 24 * time.Hour
	// smallBytes is the data size of the znodes that are not part of the fill.
	smallBytes = 16
	// batchBytes keeps a multi well below the default jute.maxbuffer.
	batchBytes = 128 << 10
	// maxEphemerals keeps the transaction that closes a session below jute.maxbuffer.
	maxEphemerals = 5000
)

var openACL = zk.WorldACL(zk.PermAll)

// fill returns the requests that create the client's subtree.
func (c *client) fill() []request {
	o := c.workload.options
	var all request
	if c.id == 0 {
		all = append(all, operation{verb: create, path: o.Root, acl: openACL})
	}
	for _, dir := range []string{"", "/jobs", "/queue", "/ephemeral", "/other"} {
		all = append(all, operation{verb: create, path: c.root + dir, acl: openACL})
	}
	c.filled = (o.Fill + c.id) / o.Clients
	for n := range c.filled {
		all = append(all, operation{verb: create, path: c.job(n), data: c.data(o.FillBytes), acl: openACL})
	}
	return slices.Collect(slices.Chunk(all, 1+batchBytes/(o.FillBytes+100)))
}

// nextStep returns a few requests that are sent without a pause.
func (c *client) nextStep() []request {
	c.steps++
	o, name := c.workload.options, fmt.Sprintf("%s/other/%d", c.root, c.steps)
	switch n := c.random.IntN(16); {
	case n < 10 && !o.Unprotected:
		return c.recreateParent()
	case n == 10:
		return c.container(name)
	case n == 11 && o.TTL:
		return c.ttlZnode(name)
	case n == 12:
		return c.ephemeralZnode()
	case n%2 == 1:
		return c.update(name)
	default:
		return c.enqueue()
	}
}

// recreateParent deletes a znode, creates it again and gives it a child, as locks and queues do.
func (c *client) recreateParent() []request {
	n, size := c.recreated, c.workload.options.FillBytes
	c.recreated++
	if c.workload.options.Reuse {
		n %= c.filled
	}
	parent := c.job(n)
	var ops request
	switch existing, found := c.workload.model.get(parent); {
	case !found:
		ops, size = append(ops, c.create(parent, zk.FlagPersistent)), smallBytes
	case len(existing.children) > 0:
		ops = append(ops, operation{verb: remove, path: parent + "/c"})
	}
	ops = append(ops, operation{verb: remove, path: parent},
		operation{verb: create, path: parent, data: c.data(size), acl: c.acl()}, c.create(parent+"/c", zk.FlagPersistent))
	if c.random.IntN(5) == 0 {
		return []request{c.multi(c.root+"/jobs", ops...)}
	}
	return slices.Collect(slices.Chunk(ops, 1))
}

func (c *client) container(name string) []request {
	requests := []request{{c.create(name, zk.FlagContainer)}, {c.create(name+"/c", zk.FlagPersistent)}}
	if c.random.IntN(4) == 0 {
		requests = append(requests, request{{verb: remove, path: name + "/c"}})
	}
	return requests
}

// ttlZnode uses a new parent, whose cversion is not compared: a znode that expires before its
// request is repeated is created twice.
func (c *client) ttlZnode(parent string) []request {
	op := c.create(parent+"/ttl", zk.FlagTTL)
	op.ttl = longTTL
	if c.random.IntN(4) == 0 {
		op.ttl = shortTTL
	}
	return []request{{c.create(parent, zk.FlagPersistent)}, {op}}
}

func (c *client) ephemeralZnode() []request {
	dir := c.root + "/ephemeral"
	parent, _ := c.workload.model.get(dir)
	if parent.created >= maxEphemerals {
		return c.enqueue()
	}
	return []request{c.multi(dir, c.create(dir+"/e", zk.FlagEphemeralSequential))}
}

func (c *client) update(name string) []request {
	return []request{
		{c.create(name, zk.FlagPersistent)},
		{{verb: setData, path: name, data: c.data(smallBytes)}},
		{{verb: setACL, path: name, acl: c.acl()}},
		{c.changeACL(c.root + "/queue")},
	}
}

func (c *client) changeACL(name string) operation {
	n, _ := c.workload.model.get(name)
	return operation{verb: setACL, path: name, acl: c.acl(), version: n.aversion}
}

// enqueue adds two sequential znodes and deletes the first.
func (c *client) enqueue() []request {
	dir := c.root + "/queue"
	parent, _ := c.workload.model.get(dir)
	return []request{
		c.multi(dir, c.create(dir+"/q", zk.FlagSequence), c.create(dir+"/q", zk.FlagSequence)),
		{{verb: remove, path: sequential(dir+"/q", parent.created)}},
	}
}

// multi begins with a conditional write to guard, so that it takes effect at most once.
func (c *client) multi(guard string, ops ...operation) request {
	n, _ := c.workload.model.get(guard)
	return append(request{{verb: setData, path: guard, data: c.data(smallBytes), version: n.version}}, ops...)
}

func (c *client) create(name string, flags int32) operation {
	return operation{verb: create, path: name, data: c.data(smallBytes), acl: c.acl(), flags: flags}
}

func (c *client) job(n int) string { return fmt.Sprintf("%s/jobs/%d", c.root, n) }

func (c *client) data(size int) []byte {
	data := make([]byte, size)
	for i := range data {
		data[i] = 'a' + byte(c.random.IntN(26))
	}
	return data
}

// acl returns an ACL that allows everything. One in three is new to the servers' ACL cache.
func (c *client) acl() []zk.ACL {
	if c.random.IntN(3) > 0 || c.workload.options.NoNewACLs || c.workload.options.Unprotected {
		return openACL
	}
	return []zk.ACL{openACL[0], {Perms: zk.PermRead, Scheme: "digest", ID: fmt.Sprintf("u%x:unused", c.random.Uint64())}}
}
