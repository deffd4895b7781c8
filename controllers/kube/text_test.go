package kube

import "testing"

func TestLineKeepsZxidsAndRemovesPointers(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"between 0x100000001 and 0xbf00000007":          "",
		"between 0x1d9a0f300000001 and 0x1000100000002": "",
		"up to 0xc000000008: 0@0xc000000008/life-0":     "",
		"no rule for 0xc000a1b2c0 or 0x2d6f3a1b2c08":    "no rule for or",
		"on arm64 0x400012ab00":                         "on arm64",
		"called from 0x4a1b2c":                          "called from",
	} {
		if want == "" {
			want = text
		}
		if got := Line(text); got != want {
			t.Errorf("%q becomes %q, want %q", text, got, want)
		}
	}
}
