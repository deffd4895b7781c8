package supervise

import "testing"

func TestDigestIsMaskedWhereverReadsEnd(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		", 'digest,'super:aZ0+/x=\n]":     ", 'digest,'super:******=\n]",
		`["'super:ab\/cd=\n, 'super,'"]`:  `["'super:**\/**=\n, 'super,'"]`,
		"susuper:ab= super:cd=":           "susuper:**= super:**=",
		`"super:\"a\" super: b super:\n"`: `"super:\"a\" super: b super:\n"`,
	} {
		for split := range len(text) {
			var mask digestMask
			got := []byte(text)
			mask.apply(got[:split])
			mask.apply(got[split:])
			if string(got) != want {
				t.Errorf("split at %d: got %q, want %q", split, got, want)
			}
		}
	}
}
