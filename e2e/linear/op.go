package linear

import (
	"fmt"
	"time"
)

// Kind is what an operation does to its znode.
type Kind string

// Kinds of operations.
const (
	Create Kind = "create"
	Set    Kind = "set"
	Delete Kind = "delete"
	// Read is a linearizable read. Its session writes first, so the server has applied everything committed before the call.
	Read Kind = "read"
)

// Result is how an operation ended.
type Result string

// Results of operations.
const (
	Done       Result = "done"
	Exists     Result = "exists"
	Absent     Result = "absent"
	BadVersion Result = "badVersion"
	Unknown    Result = "unknown" // no response
)

// AnyVersion makes a Set or Delete unconditional.
const AnyVersion = -1

// Op is one client operation on a znode. All clients share one clock.
type Op struct {
	Client   int           `json:"client"`
	Key      string        `json:"key"` // path of the znode
	Kind     Kind          `json:"kind"`
	Value    string        `json:"value,omitempty"` // written or read
	Asked    int32         `json:"asked"`           // expected version of a Set or Delete
	Version  int32         `json:"version"`         // returned by a Set or Read
	Result   Result        `json:"result"`
	Called   time.Duration `json:"called"`
	Returned time.Duration `json:"returned"`
}

// String formats the operation in one line.
func (o Op) String() string {
	what := string(o.Kind)
	switch o.Kind {
	case Create:
		what += " " + o.Value
	case Set:
		what += fmt.Sprintf(" %s at version %d", o.Value, o.Asked)
	case Delete:
		what += fmt.Sprintf(" at version %d", o.Asked)
	case Read:
	}
	result := string(o.Result)
	switch {
	case o.Result == Done && o.Kind == Read:
		result = fmt.Sprintf("%s at version %d", o.Value, o.Version)
	case o.Result == Done && o.Kind == Set:
		result = fmt.Sprintf("version %d", o.Version)
	}
	return fmt.Sprintf("%12.6f to %12.6f  client %d: %s: %s", o.Called.Seconds(), o.Returned.Seconds(), o.Client, what, result)
}
