package agentapi

import (
	"encoding/binary"
	"errors"
	"fmt"
	"path"
	"strings"
)

// AnyHost makes [CheckKeytab] accept a key of any host.
const AnyHost = "*"

// ServerPrincipal replaces _HOST in a Kerberos principal.
func ServerPrincipal(principal, host string) string {
	return strings.Replace(principal, "/_HOST@", "/"+host+"@", 1)
}

// CheckKeytab returns an error unless a keytab has a key for the principal of a host.
func CheckKeytab(keytab []byte, principal, host string) error {
	const magic, nativeByteOrder = 5, 1
	if len(keytab) < 2 || keytab[0] != magic {
		return errors.New("the Secret is missing, or its key keytab holds no keytab; create it with --from-file=keytab=FILE")
	}
	if keytab[1] == nativeByteOrder {
		return nil // the entries of this obsolete version are not checked
	}
	principal = ServerPrincipal(principal, host)
	for rest := keytab[2:]; len(rest) >= 4; {
		signed := int64(int32(binary.BigEndian.Uint32(rest))) // negative for a deleted entry
		size := max(signed, -signed)
		if rest = rest[4:]; size > int64(len(rest)) {
			break
		}
		// The API allows no pattern characters in a principal, and Java ignores its case.
		if found, _ := path.Match(strings.ToLower(principal), strings.ToLower(entryPrincipal(rest[:size]))); found && signed > 0 {
			return nil
		}
		rest = rest[size:]
	}
	return fmt.Errorf("the keytab has no key for %s", principal)
}

// entryPrincipal returns the principal of a keytab entry, or "" if it is truncated. An entry begins with
// the number of name components, the realm and the components.
func entryPrincipal(entry []byte) string {
	if len(entry) < 2 {
		return ""
	}
	var names []string
	for rest := entry[2:]; len(names) <= int(binary.BigEndian.Uint16(entry)); {
		if len(rest) < 2 {
			return ""
		}
		end := 2 + int(binary.BigEndian.Uint16(rest))
		if end > len(rest) {
			return ""
		}
		names, rest = append(names, string(rest[2:end])), rest[end:]
	}
	return strings.Join(names[1:], "/") + "@" + names[0]
}
