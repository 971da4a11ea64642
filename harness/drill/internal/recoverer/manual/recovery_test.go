package manual

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/recoverer"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site/sitetest"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/bastion"
)

// byHand is a manual recovery that has begun, on a site with three hosts.
type byHand struct {
	*Recovery
	hosts map[string]*sitetest.Host
}

func begun(t *testing.T, marks ...harness.Mark) byHand {
	t.Helper()
	r := byHand{hosts: map[string]*sitetest.Host{}}
	var all []*sitetest.Host
	for _, name := range []string{"m1", "m2", "m3"} {
		r.hosts[name] = sitetest.New(name)
		all = append(all, r.hosts[name])
	}
	s := sitetest.Build(t, 0, all...)
	s.Marks(marks...)
	r.Recovery = New(&recoverer.Procedure{Site: s.Site, Recorder: s.Recorder})
	r.Begin("restore.sh")
	return r
}

// starts has an etcd start on a host.
func (r byHand) etcd(host string, with harness.EtcdStart) {
	r.hosts[host].Event(harness.HostEvent{Host: host, Kind: harness.EtcdStarted, Start: &with})
	r.following.Wait()
}

// Clients go where somebody started etcd. What the supervisor starts by itself does not count.
func TestClientsFollowHostsThatStartEtcd(t *testing.T) {
	ordered, restored := harness.EtcdStart{Data: harness.OwnData}, harness.EtcdStart{Data: harness.OtherData}
	lost := []harness.Mark{harness.Struck, harness.QuorumLost}
	for name, c := range map[string]struct {
		marks []harness.Mark
		does  func(byHand)
		want  string
	}{
		"the supervisor starts it": {lost, func(r byHand) { r.etcd("m1", harness.EtcdStart{Data: harness.OwnData, Unasked: true}) }, "[]"},
		"somebody starts one":      {lost, func(r byHand) { r.etcd("m1", restored) }, "[m1]"},
		"the others may come back": {lost, func(r byHand) { r.etcd("m1", ordered) }, "[m2 m3 m1]"},
		"it is restored after all": {lost, func(r byHand) { r.etcd("m1", ordered); r.etcd("m1", restored) }, "[m1]"},
		"somebody starts two":      {lost, func(r byHand) { r.etcd("m1", restored); r.etcd("m2", ordered) }, "[m1 m2]"},
		"one was stopped":          {lost, func(r byHand) { r.etcd("m1", restored); r.stops("m1"); r.etcd("m2", ordered) }, "[m2]"},
		"somebody announced":       {lost, func(r byHand) { _ = r.announce(t.Context(), []string{"m2"}); r.etcd("m1", ordered) }, "[m2]"},
		"the others serve": {lost[:1], func(r byHand) {
			r.hosts["m1"].Off = true
			r.etcd("m3", harness.EtcdStart{Data: harness.NoData, Joins: true})
		}, "[m2 m3]"},
		"another history":       {lost, func(r byHand) { r.Replaced(); r.etcd("m3", harness.EtcdStart{Data: harness.OtherData}) }, "[m3]"},
		"it is over":            {lost, func(r byHand) { r.End(); r.etcd("m1", ordered) }, "[]"},
		"nothing is broken yet": {nil, func(r byHand) { r.etcd("m1", ordered) }, "[]"},
	} {
		t.Run(name, func(t *testing.T) {
			r := begun(t, c.marks...)
			c.does(r)
			if got := fmt.Sprint(r.recorder.Evidence().Procedure.Announced); got != c.want {
				t.Errorf("clients are pointed at %s, want %s", got, c.want)
			}
		})
	}
}

// What a team tries before the strike begins no history.
func TestAHistoryBeginsAfterTheStrike(t *testing.T) {
	r := begun(t)
	r.etcd("m1", harness.EtcdStart{Data: harness.OtherData})
	if r.HasReplaced() {
		t.Error("a new history has begun before the strike")
	}
	r.recorder.MarkAt(harness.Struck, time.Second)
	r.recorder.MarkAt(harness.QuorumLost, time.Second)
	r.etcd("m1", harness.EtcdStart{Data: harness.OtherData})
	if !r.HasReplaced() || r.restored == 0 {
		t.Error("no new history has begun")
	}
}

// A team that starts etcd before the strike has told clients nothing.
func TestAStartBeforeTheStrikeIsForgotten(t *testing.T) {
	r := begun(t)
	if err := r.starts(t.Context(), "m1"); err != nil {
		t.Fatal(err)
	}
	r.recorder.MarkAt(harness.Struck, time.Second)
	r.recorder.MarkAt(harness.QuorumLost, time.Second)
	r.etcd("m2", harness.EtcdStart{Data: harness.OtherData})
	if got := fmt.Sprint(r.recorder.Evidence().Procedure.Announced); got != "[m2]" {
		t.Errorf("clients are pointed at %s", got)
	}
}

// The arguments are recorded after the call.
func TestStartDoesNotChangeItsArguments(t *testing.T) {
	r := begun(t)
	words := []string{"m1", "--force-new-cluster=true"}
	r.hosts["m1"].Off = true
	if _, err := r.API("").handle(t.Context(), bastion.Call{Verb: bastion.Start, Args: words}, harness.Streams{}); !errors.Is(err, harness.ErrHostOff) {
		t.Errorf("a start on a host that is off returns %v", err)
	}
	if words[1] != "--force-new-cluster=true" {
		t.Errorf("what was typed is %q by now", words)
	}
}
