package linear

// znode is the sequential model of a znode. The zero value does not exist.
type znode struct {
	exists  bool
	value   string
	version int32
}

// do returns an operation's result and the next state.
func (z znode) do(o Op) (Result, znode) {
	switch {
	case o.Kind == Create && z.exists:
		return Exists, z
	case o.Kind == Create:
		return Done, znode{exists: true, value: o.Value}
	case !z.exists:
		return Absent, z
	case o.Kind == Read:
		return Done, z
	case o.Asked != AnyVersion && o.Asked != z.version:
		return BadVersion, z
	case o.Kind == Delete:
		return Done, znode{}
	default:
		return Done, znode{exists: true, value: o.Value, version: z.version + 1}
	}
}

// step applies an operation and reports whether it matches the observed result. An unknown result always matches: never
// applying an operation is equivalent to applying it last.
func (z znode) step(o Op) (bool, znode) {
	result, next := z.do(o)
	switch {
	case o.Result == Unknown:
		return true, next
	case result != o.Result:
		return false, z
	case result == Done && (o.Kind == Set || o.Kind == Read):
		return next.version == o.Version && next.value == o.Value, next
	}
	return true, next
}
