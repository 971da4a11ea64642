package diagnosis

import (
	"slices"
	"testing"
	"time"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
)

func TestDeletedFilesAreTheCauseOnlyIfNothingPutThemBack(t *testing.T) {
	for name, c := range map[string]struct {
		later harness.StepCall
		want  bool
	}{
		"a copy into the directory": {harness.StepCall{Program: "cp", Operands: []string{"/a/db", "/var/lib/etcd/member/snap"}, Action: harness.ActionCopy}, false},
		"a copy into its parent":    {harness.StepCall{Program: "cp", Operands: []string{"/a/etcd", "/var/lib/"}, Action: harness.ActionCopy}, false},
		"a move to a relative path": {harness.StepCall{Program: "mv", Operands: []string{"/a/db", "."}, Action: harness.ActionMove}, false},
		"a redirection":             {harness.StepCall{Program: "cat", Writes: []string{"/var/lib/etcd/member/snap/db"}, Action: harness.ActionRead}, false},
		"an archive":                {harness.StepCall{Program: "tar", Action: harness.ActionCopy}, false},
		"an unknown program":        {harness.StepCall{Program: "put-back", Action: harness.ActionChange}, false},
		"a copy elsewhere":          {harness.StepCall{Program: "cp", Operands: []string{"/a/db", "/b"}, Action: harness.ActionCopy}, true},
		"a new directory":           {harness.StepCall{Program: "mkdir", Operands: []string{"/var/lib/etcd"}, Action: harness.ActionChange}, true},
		"a tee elsewhere":           {harness.StepCall{Program: "tee", Writes: []string{"/etc/default/etcd"}, Action: harness.ActionWrite}, true},
		"a new owner":               {harness.StepCall{Program: "chown", Operands: []string{"/var/lib/etcd"}, Action: harness.ActionChown}, true},
	} {
		g := NewWithT(t)
		r := read(g, "testdata/old-log-kept.json.gz")
		var copies []int
		for i, call := range r.Evidence.Calls {
			if call.Program == "cp" {
				copies = append(copies, i)
			}
		}
		for _, i := range copies {
			c.later.Step = r.Evidence.Calls[i].Step
			c.later.Host = "m1"
			r.Evidence.Calls[i] = c.later
		}
		g.Expect(dataFilesDeleted(newDrill(r.Evidence, r.Findings, nil)) != nil).To(Equal(c.want), name)
	}
}

// onM1 returns a drill in which each call is a step on m1, and has the effect with the same index.
func onM1(calls []harness.StepCall, effects []harness.StepEffect) *drill {
	ev := &harness.Evidence{Hosts: []string{"m1"}, After: []harness.MemberView{{Host: "m1", Serves: true}}}
	for i := range calls {
		at := time.Duration(i+1) * time.Second
		calls[i].Step, calls[i].Host = i+1, "m1"
		effects[i].Step, effects[i].Host, effects[i].At = i+1, "m1", at
		ev.Steps = append(ev.Steps, harness.StepRecord{Number: i + 1, Host: "m1", Kind: harness.StepCommand, At: at})
	}
	ev.Calls, ev.Effects = calls, effects
	return newDrill(ev, nil, nil)
}

func TestDataThatWasMovedBackIsNotRemoved(t *testing.T) {
	move := func(operands ...string) harness.StepCall {
		return harness.StepCall{Program: "mv", Args: operands, Operands: operands, Action: harness.ActionMove}
	}
	for _, c := range []struct {
		aside, source string
		want          bool
	}{
		{"/srv/aside", "/srv/aside", false},
		{"/srv/aside", "/srv/aside/member", false},
		{"/srv/aside", "/srv/aside/*", false},
		{"/srv/aside", "/srv/restored", true},
		{"/srv/", "/srv/etcd", false},
		{"/srv/", "/srv/restored", true},
	} {
		d := onM1([]harness.StepCall{move(harness.DataDir, c.aside), move(c.source, harness.DataDir)}, []harness.StepEffect{
			{Object: harness.ObjectData, Name: harness.DataDir, Change: harness.ChangeRemoved},
			{Object: harness.ObjectData, Name: harness.DataDir, Change: harness.ChangeCreated},
		})
		NewWithT(t).Expect(dataRemovedUnderEtcd(d) != nil).To(Equal(c.want), "%+v", c)
	}
}

func TestAUnitThatWasEnabledAgainHasNoDisabler(t *testing.T) {
	calls := []harness.StepCall{{Action: harness.ActionDisable}, {Action: harness.ActionDisable}, {Action: harness.ActionEnable}}
	effects := []harness.StepEffect{
		{Object: harness.ObjectUnit, Name: "etcd.service", Change: harness.ChangeDisabled},
		{Object: harness.ObjectUnit, Name: "kubelet.service", Change: harness.ChangeDisabled},
		{Object: harness.ObjectUnit, Name: "kubelet.service", Change: harness.ChangeEnabled},
	}
	NewWithT(t).Expect(onM1(calls, effects).disabler("m1").Step).To(Equal(1))
}

func TestAForcedRestartDoesNotShowThatTheSettingIsStillThere(t *testing.T) {
	d := onM1(make([]harness.StepCall, 2), []harness.StepEffect{
		{Object: harness.ObjectMember, Change: harness.ChangeAdded},
		{Object: harness.ObjectConfiguration, Name: "/etc/default/etcd", Change: harness.ChangeModified, Removed: []string{"ETCD_FORCE_NEW_CLUSTER=true"}},
	})
	d.Starts = slices.Repeat([]harness.HostStart{{Host: "m1", EtcdStart: &harness.EtcdStart{Forced: true}}}, 2)
	d.Starts[1].At = 1500 * time.Millisecond
	NewWithT(t).Expect(forceLeft(d).text).To(HavePrefix("force-new-cluster was still set when etcd on m1 restarted"))
}

func TestAnOldLogApartIsNamedHoweverTheDataWasReplaced(t *testing.T) {
	for _, change := range []harness.EffectChange{harness.ChangeModified, harness.ChangeCreated, harness.ChangeReplaced} {
		g := NewWithT(t)
		r := read(g, "testdata/old-log-kept.json.gz")
		r.Evidence.Effects[0].Change = change
		for i := range r.Evidence.Exits {
			r.Evidence.Exits[i].Words = "wal: snapshot not found"
		}
		g.Expect(Find(r.Evidence, r.Findings, nil).ID).To(Equal("old-log-kept"), string(change))
	}
}
