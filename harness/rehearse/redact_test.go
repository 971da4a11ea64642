package rehearse

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/password/withhold"
)

var placeholder = regexp.MustCompile(`\[withheld-\w+\]`)

func TestLastMessageOfEtcdIsRedacted(t *testing.T) {
	const note = " (" + withhold.Note + ")"
	for message, want := range map[string]string{
		"":                                  "",
		"failed to open: disk":              "failed to open: disk",
		"flag provided but not defined: -x": "flag provided but not defined: -x",
		`failed to parse: parsing "/registry/secrets/x": invalid`: `failed to parse: parsing "/registry/#": invalid` + note,
		"panic: /registry/secrets/x":                              "panic: /registry/#" + note,
		"panic: runtime error: index out of range [3]":            "panic: runtime error: index out of range [3]",
	} {
		exit := harness.EtcdExit{Code: 2, Words: message}
		m := &member{Host: exited{exit: exit}, output: withhold.New()}
		state, err := m.Etcd(t.Context())
		if err != nil || placeholder.ReplaceAllString(state.LastExit.Words, "#") != want {
			t.Errorf("%q became %q, want %q: %v", message, state.LastExit.Words, want, err)
		}
		var told progress
		(&rehearsal{o: Options{Progress: told.take}}).hostEvent(m, harness.HostEvent{Kind: harness.EtcdExited, Exit: &exit, Text: exit.String()})
		if len(told.lines) != 1 || !strings.HasSuffix(told.lines[0], state.LastExit.Words) {
			t.Errorf("%q was reported as %q, want %q", message, told.lines, want)
		}
	}
}

func TestShowOutputShowsTheLastMessageOfEtcd(t *testing.T) {
	const message = "panic: /registry/secrets/x"
	for _, show := range []bool{false, true} {
		r := &rehearsal{o: Options{ShowOutput: show}}
		m := &member{output: r.exitFilter()}
		if got := m.redacted(harness.EtcdExit{Words: message}).Words; (got == message) != show {
			t.Errorf("got %q with ShowOutput %t, want the whole message only with it", got, show)
		}
	}
}

func TestLastMessageOfEtcdHasNoPasswordOfItsFlags(t *testing.T) {
	r := &rehearsal{o: Options{EtcdArgs: []string{"--discovery-user=tenant", "--discovery-password=hunter22"}}}
	m := &member{output: r.exitFilter()}
	got := m.redacted(harness.EtcdExit{Words: "failed: tenant hunter22"}).Words
	if strings.Contains(got, "hunter22") || !strings.Contains(got, "tenant") {
		t.Errorf("got %q, want the words of the flags without their password", got)
	}
}

// exited is a host whose etcd has exited.
type exited struct {
	harness.Host
	exit harness.EtcdExit
}

func (h exited) Etcd(context.Context) (harness.EtcdState, error) {
	return harness.EtcdState{Exits: 1, LastExit: &h.exit}, nil
}

func TestFullDiskIsNotBlamedOnTheSnapshot(t *testing.T) {
	ctx, abort := context.WithCancelCause(t.Context())
	defer abort(nil)
	(&rehearsal{abort: abort}).hostEvent(&member{}, harness.HostEvent{Kind: harness.EtcdExited, Exit: &harness.EtcdExit{Words: "failed to save: " + syscall.ENOSPC.Error()}})
	if err := context.Cause(ctx); !errors.Is(err, syscall.ENOSPC) {
		t.Errorf("the rehearsal ended with %v, want ENOSPC", err)
	}
}

// etcdutl quotes the data that it cannot read.
func TestOutputOfEtcdutlIsNeverShown(t *testing.T) {
	const secret = "/registry/secrets/x"
	for _, said := range []string{
		`{"level":"panic","msg":"failed to parse member id from key","error":"strconv.ParseUint: parsing \"` + secret + `\": invalid syntax"}`,
		"panic: " + secret + "\n\ngoroutine 1 [running]:\n", "Error: " + secret + ": no space left on device\n", secret,
	} {
		for _, status := range []int{1, 2, 126, 137} {
			var told progress
			r := &rehearsal{o: Options{Progress: told.take}}
			m := &member{}
			err := r.restoreFailed(m, harness.Output{ExitCode: status, Stderr: said, Stdout: said})
			all := fmt.Sprint(err, m.report.Problem, r.report, r.seen, told.lines)
			if strings.Contains(all, secret) {
				t.Errorf("status %d: got %s, want no secret", status, all)
			}
			if (err == nil) == (m.report.Problem == "") {
				t.Errorf("status %d: got the error %v and the problem %q, want exactly one of them", status, err, m.report.Problem)
			}
		}
	}
}
