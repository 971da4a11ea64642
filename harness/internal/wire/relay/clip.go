package relay

import "github.com/etcd-firedrill/firedrill/harness/internal/wire/clip"

// MostKept is how many bytes a Clip keeps of each end of a stream, unless its field Most says otherwise.
const MostKept = clip.MostKept

// Clip keeps the beginning and the end of what is written to it, and counts the bytes between. Several goroutines may
// write to it. The zero value is ready for use.
type Clip clip.Clip

// Write never fails.
func (c *Clip) Write(p []byte) (int, error) { return (*clip.Clip)(c).Write(p) }

// Kept returns what was kept until now, and how many bytes were not.
func (c *Clip) Kept() (text []byte, dropped int64) { return (*clip.Clip)(c).Kept() }
