package lint

import (
	"fmt"
	"slices"
	"strings"

	"github.com/zkensemble/zookeeper-operator/zkconfig/catalogue"
)

// checkNoProtection reports unknown keys that look like security settings. It allows them if the configuration registers a
// custom class, which may read them.
func (c checker) checkNoProtection(e *entry, bare, nearest string) bool {
	switch {
	case slices.Contains(clientKeys, bare):
		c.risky(NoEffect, e.Key, "Clients read the key, servers do not.", "Remove the line, and give the clients -D"+catalogue.PropertyPrefix+bare+".")
	case strings.EqualFold(bare, requireScheme):
		c.wrong(NoProtection, e.Key, "No version of ZooKeeper reads the key, although many guides mention it: no client is required to authenticate.", c.requireAuthentication(e.Value))
	case nearest == "" && looksLikeSecurityKey(bare) && !c.ownClass:
		c.wrong(NoProtection, e.Key, "No version of ZooKeeper reads the key, and it protects nothing.", "Remove the line, and see the authentication and encryption properties for one that does.")
	default:
		return false
	}
	return true
}

// clientKeys are Java client settings that often appear in server configurations.
var clientKeys = []string{"client.secure", "clientCnxnSocket"}

// requireScheme appears in many guides, but no server reads it.
const requireScheme = "requireClientAuthScheme"

// requireAuthentication explains how to require client authentication in this version.
func (c checker) requireAuthentication(scheme string) string {
	if scheme == "" {
		scheme = "sasl"
	}
	var fix string
	switch {
	case c.knows("enforce.auth.enabled"):
		fix = fmt.Sprintf("Replace the line with enforce.auth.enabled=true and enforce.auth.schemes=%s", scheme)
	case c.knows("sessionRequireClientSASLAuth") && scheme == "sasl":
		fix = "Replace the line with sessionRequireClientSASLAuth=true"
	default:
		return fmt.Sprintf("Remove the line: ZooKeeper %s cannot enforce it; upgrade to 3.7 or later.", c.version)
	}
	if class := schemeClasses[scheme]; class != "" && !c.hasScheme(scheme) {
		fix += fmt.Sprintf(", with authProvider.%s=%s", scheme, class)
	}
	return fix + "."
}

var securityWords = []string{"auth", "sasl", "ssl", "tls", "acl", "secur", "kerberos", "encrypt", "password", "digest"}

func looksLikeSecurityKey(key string) bool {
	key = strings.ToLower(key)
	return slices.ContainsFunc(securityWords, func(word string) bool { return strings.Contains(key, word) })
}
