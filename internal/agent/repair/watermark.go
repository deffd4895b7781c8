package repair

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/zkensemble/zookeeper-operator/zkfiles"
)

const (
	watermarkFile = "watermark"
	// watermarkSize is one disk sector. The file is overwritten in place, so an update needs
	// no free space, and after a power loss it has this value or the previous one.
	watermarkSize = 512
	// markedEpochs is how many epochs fit into that size.
	markedEpochs = 16
)

// watermark lists transactions that were durable on this disk.
type watermark struct {
	// Committed has the last known committed transaction of each recent epoch, ascending. Zxids
	// alone do not show that the end of an earlier epoch is missing.
	Committed []zkfiles.Zxid `json:"committed,omitempty"`
	// End is the last logged transaction when the server ended. It may be uncommitted, and a leader
	// may truncate it. So it is removed before a server starts, and applies only while the epoch
	// files match Epochs, in case an earlier agent release has started one.
	End    zkfiles.Zxid `json:"end,omitempty"`
	Epochs string       `json:"epochs,omitempty"`
}

// required returns the transactions that the files must still hold.
func (w watermark) required(epochs string) []zkfiles.Zxid {
	if w.End != 0 && w.Epochs == epochs {
		return append(slices.Clone(w.Committed), w.End)
	}
	return w.Committed
}

// with adds a committed transaction. The watermark never decreases. The first zxid of an epoch is kept: it is
// that of a snapshot, which may be the only file with the end of the previous epoch.
func (w watermark) with(zxid zkfiles.Zxid) watermark {
	if zxid <= lastOf(w.Committed) {
		return w
	}
	earlier := slices.DeleteFunc(slices.Clone(w.Committed), func(z zkfiles.Zxid) bool { return z.Epoch() == zxid.Epoch() && z.Counter() != 0 })
	w.Committed = slices.Concat(earlier[max(0, len(earlier)+1-markedEpochs):], []zkfiles.Zxid{zxid})
	return w
}

// readWatermark returns the zero value if the file is missing or unreadable.
func (f folders) readWatermark() watermark {
	w, _ := readJSON[watermark](filepath.Join(f.data, watermarkFile))
	return w
}

func (f folders) writeWatermark(w watermark) error {
	content, err := json.Marshal(w)
	if err != nil {
		return err
	}
	file, err := os.OpenFile(filepath.Join(f.data, watermarkFile), os.O_WRONLY|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	_, err = file.Write(fmt.Appendf(nil, "%-*s\n", watermarkSize-1, content))
	if err == nil {
		err = file.Sync()
	}
	return errors.Join(err, file.Close())
}
