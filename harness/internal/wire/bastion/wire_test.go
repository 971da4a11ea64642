package bastion

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/etcd-firedrill/firedrill/harness/internal/wire/operation"
)

func TestCallsReadBack(t *testing.T) {
	for _, want := range []Call{
		{Verb: List},
		{By: "restore.sh", Verb: Exec, Args: []string{"m1", "printf", "%s\n", "", "\xff\x00"}},
	} {
		var sent bytes.Buffer
		if err := operation.WriteCall(&sent, want); err != nil {
			t.Fatal(err)
		}
		sent.WriteString("what follows")
		r := bufio.NewReader(&sent)
		got, err := operation.ReadCall(r)
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(want, Call(got)); diff != "" {
			t.Errorf("it reads back as another: %s", diff)
		}
		if rest, err := io.ReadAll(r); err != nil || string(rest) != "what follows" {
			t.Errorf("after it there is %q, %v", rest, err)
		}
	}
}

func FuzzReadCall(f *testing.F) {
	f.Add([]byte(`{"firedrill":2,"by":"restore.sh","verb":"exec","args":["bTE=","dHJ1ZQ=="]}` + "\n"))
	f.Add([]byte(`{"firedrill":2,"verb":"ls"}` + "\n"))
	f.Add([]byte("GET / HTTP/1.1\r\n\r\n"))
	f.Add([]byte("{}\n"))
	f.Add([]byte("\n"))
	f.Fuzz(func(t *testing.T, sent []byte) {
		c, err := operation.ReadCall(bufio.NewReaderSize(bytes.NewReader(sent), operation.MostLine))
		if err != nil {
			if !errors.Is(err, operation.ErrNoCall) && !errors.Is(err, io.EOF) {
				t.Errorf("%q: %v", sent, err)
			}
			return
		}
		_ = Call(c).Check()
		var again bytes.Buffer
		if err := operation.WriteCall(&again, c); err != nil {
			t.Fatal(err)
		}
		back, err := operation.ReadCall(bufio.NewReaderSize(&again, operation.MostLine))
		if err != nil {
			t.Fatalf("%q is written as %q, which is none: %v", sent, again.String(), err)
		}
		if diff := cmp.Diff(c, back, cmpopts.EquateEmpty()); diff != "" {
			t.Errorf("it reads back as another: %s", diff)
		}
	})
}
