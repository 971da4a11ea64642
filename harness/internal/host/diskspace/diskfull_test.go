package diskspace_test

import (
	"errors"
	"syscall"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness/internal/host/diskspace"
)

func TestFromTextAddsOnlyTheErrno(t *testing.T) {
	for text, full := range map[string]bool{
		"Error response from daemon: mkdir /var/lib/docker/x: no space left on device": true,
		"Error response from daemon: no such container":                                false,
	} {
		cause := errors.New(text)
		err := diskspace.FullFromText(cause)
		if errors.Is(err, syscall.ENOSPC) != full || !errors.Is(err, cause) || err.Error() != text {
			t.Errorf("%q becomes %#v", text, err)
		}
	}
	if err := diskspace.FullFromText(nil); err != nil {
		t.Error(err)
	}
}
