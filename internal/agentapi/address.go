package agentapi

import (
	"fmt"
	"net/netip"
)

// AddressOf is the address by which a member is known, among those of its Pod: the one of a
// family, IPv4 or IPv6, and the first where no family is chosen.
func AddressOf(family string, addresses []string) (netip.Addr, error) {
	for _, text := range addresses {
		address, err := netip.ParseAddr(text)
		if err != nil {
			return address, err
		}
		if family == "" || family == "IPv4" && address.Is4() || family == "IPv6" && address.Is6() {
			return address, nil
		}
	}
	return netip.Addr{}, fmt.Errorf("none of the addresses %v is of the family %q", addresses, family)
}
