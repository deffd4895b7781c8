// Package mount reads what the kubelet mounts.
package mount

import "path/filepath"

// Dir returns the directory in which the files of a mount belong together: the kubelet
// replaces all of them at once by turning one link, so a reader that follows it once never
// sees half of an update.
func Dir(mount string) string {
	if dir, err := filepath.EvalSymlinks(filepath.Join(mount, "..data")); err == nil {
		return dir
	}
	return mount
}
