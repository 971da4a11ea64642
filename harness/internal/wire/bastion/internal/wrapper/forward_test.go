//go:build unix

package wrapper

import (
	"bytes"
	"crypto/rand"
	"errors"
	"io"
	"os"
	"sync"
	"testing"
)

func TestForwardKeepsEveryByte(t *testing.T) {
	for _, size := range []int{0, 10, bulkBytes, 3*bulkBytes + 7} {
		sent := make([]byte, size)
		_, _ = rand.Read(sent)
		from, sshd, inErr := os.Pipe()
		command, to, outErr := os.Pipe()
		if err := errors.Join(inErr, outErr); err != nil {
			t.Fatal(err)
		}
		var tapped bytes.Buffer
		var running sync.WaitGroup
		running.Go(func() {
			defer sshd.Close()
			_, _ = sshd.Write(sent)
		})
		running.Go(func() {
			defer to.Close()
			forward(to, from, &tapped)
		})
		got, err := io.ReadAll(command)
		running.Wait()
		err = errors.Join(err, from.Close(), command.Close())
		if err != nil || !bytes.Equal(got, sent) || !bytes.Equal(tapped.Bytes(), sent) {
			t.Errorf("sent %d bytes: the command got %d, and the tap %d; error: %v", size, len(got), tapped.Len(), err)
		}
	}
}
