package record

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
)

func TestFinishMasksFieldsThatQuoteCommandsAndSettings(t *testing.T) {
	const command = "etcd --discovery-password sesame"
	settings := []string{"client-cert-auth=true", "discovery-password=sesame"}
	r := &Recorder{}
	r.Passwords.Learn("etcdctl --user root:client")
	r.Begin(harness.Evidence{
		EtcdArgs:     settings,
		Settings:     harness.SettingsRecord{After: harness.Settings{Members: map[string][]string{"m1": settings}}},
		Site:         []harness.SiteHost{{Problem: command, ByHand: command}},
		Runbook:      harness.RunbookRecord{Lacks: []harness.Lack{{Name: command}}},
		Procedure:    harness.ProcedureRecord{Failure: &harness.StepFailure{Command: command}},
		Interruption: &harness.InterruptionRecord{Name: command},
		Unobserved:   []string{command},
	})
	r.Finish(nil, harness.MachineRecord{}, nil)
	ev := r.Evidence()
	if text, err := json.Marshal(ev); err != nil || strings.Contains(string(text), "sesame") {
		t.Errorf("got %s and %v, want no password", text, err)
	}
	if got, want := ev.Settings.After.Members["m1"], []string{"client-cert-auth=true", "discovery-password=***"}; !slices.Equal(got, want) {
		t.Errorf("got the settings %q, want %q", got, want)
	}
}
