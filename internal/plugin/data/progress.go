package data

import (
	"fmt"
	"io"
	"time"

	"github.com/zkensemble/zookeeper-operator/internal/plugin/cli"
)

// progressReader reports the number of bytes read every few seconds.
type progressReader struct {
	io.Reader
	cli.Streams
	verb       string
	bytes      int64
	lastReport time.Time
}

// Read implements [io.Reader].
func (p *progressReader) Read(buffer []byte) (int, error) {
	n, err := p.Reader.Read(buffer)
	p.bytes += int64(n)
	if now := p.Now(); now.Sub(p.lastReport) >= 5*time.Second {
		p.lastReport = now
		fmt.Fprintf(p.Err, "%s %s\n", p.verb, cli.ByteSize(p.bytes))
	}
	return n, err
}
