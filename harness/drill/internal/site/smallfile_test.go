package site

import "testing"

func TestASmallFileHasALimit(t *testing.T) {
	var file SmallFile
	if _, err := file.Write(make([]byte, maxSmallFile)); err != nil {
		t.Errorf("got %v at the limit, want no error", err)
	}
	if _, err := file.Write([]byte{0}); err == nil {
		t.Errorf("got %d bytes, want an error above %d", len(file.Bytes()), maxSmallFile)
	}
}
