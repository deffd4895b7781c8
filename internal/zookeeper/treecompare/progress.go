package treecompare

import (
	"fmt"
	"time"
)

// Progress says how far a comparison is. Each pass counts from 0.
type Progress struct {
	// Compared counts the znodes so far. Total is their number at the start.
	Compared int64 `json:"compared"`
	Total    int64 `json:"total"`
	// Summing marks a pass in which the servers compute checksums.
	Summing bool `json:"summing,omitempty"`
	// Recounting marks a second pass that finds [Orphans]. It adds up all members.
	Recounting bool `json:"recounting,omitempty"`
	// Left estimates the rest of the pass, or is 0.
	Left time.Duration `json:"left,omitempty"`
	// Differs says that a difference between members is confirmed. A comparison that fails has no other record of that.
	Differs bool `json:"differs,omitempty"`
}

// String describes the progress for a user.
func (p Progress) String() string {
	text := fmt.Sprintf("compared %d of about %d znodes", p.Compared, p.Total)
	if percent := 100 * p.Compared / max(p.Total, 1); p.Recounting {
		text = fmt.Sprintf("checking for unlisted znodes: %d%%", percent)
	} else if p.Summing {
		text = fmt.Sprintf("computing checksums of about %d znodes: %d%%", p.Total, percent)
	}
	if left := p.Left.Round(time.Second); left > 0 {
		text += fmt.Sprintf(", about %s left", left)
	}
	return text
}

// setProgress begins a pass, or moves the current one to a position.
func (c *comparison) setProgress(next Progress) {
	c.mu.Lock()
	defer c.mu.Unlock()
	samePass := next.Compared > 0 && !c.progress.Summing
	next.Differs = c.progress.Differs
	if c.progress = next; !samePass {
		c.passBegan, c.passFrom = time.Now(), next.Compared
	}
}

func (c *comparison) advance(znodes int) {
	c.report(func(p *Progress) { p.Compared += int64(znodes) })
}

// report changes the progress, and passes it to the caller.
func (c *comparison) report(change func(*Progress)) {
	c.mu.Lock()
	defer c.mu.Unlock()
	p := &c.progress
	change(p)
	p.Total = max(p.Total, p.Compared)
	if done := p.Compared - c.passFrom; done > 0 {
		p.Left = time.Duration(float64(time.Since(c.passBegan)) * float64(p.Total-p.Compared) / float64(done))
	}
	c.Progress(*p)
}
