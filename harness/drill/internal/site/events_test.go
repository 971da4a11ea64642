package site

import (
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/record"
)

func TestOtherSettingsOfTheKubeletPreventAPass(t *testing.T) {
	const file = "/var/lib/kubelet/config.yaml"
	for kind, excusesAnyFailure := range map[harness.HostEventKind]bool{harness.KubeletSettingChanged: true, harness.KubeletSettingMissing: false} {
		hs := &Hosts{recorder: &record.Recorder{}}
		hs.over.Store(true) // this recorder has no timeline
		hs.note(harness.HostEvent{Host: "m1", Kind: kind, Text: file})
		got := hs.recorder.Evidence().Limitations
		if len(got) != 1 || !got[0].PreventsPass || !strings.Contains(got[0].Reason, file) || (len(got[0].Terms) == 0) != excusesAnyFailure {
			t.Errorf("%s: got %+v, want one limitation that names the file and prevents a pass; without terms: %t", kind, got, excusesAnyFailure)
		}
	}
}
