package site

import "errors"

const maxSmallFile = 4 << 20

// SmallFile receives a host's certificate or configuration file. It has a limit, because a recovery can put any file there.
type SmallFile struct{ content []byte }

// Write appends to the content, or fails if that would exceed the limit.
func (f *SmallFile) Write(p []byte) (int, error) {
	if len(f.content)+len(p) > maxSmallFile {
		return 0, errors.New("the file is larger than 4 MiB")
	}
	f.content = append(f.content, p...)
	return len(p), nil
}

// Bytes returns the content.
func (f *SmallFile) Bytes() []byte { return f.content }
