package password

import (
	"strings"
	"testing"
)

func TestTheLogOfAStartScriptShowsNoValue(t *testing.T) {
	const entries = `{"level":"info","ts":"2027-01-05T08:00:00Z","msg":"quokka","variable":"GADGET=1"}
2027-01-05 08:00:00.000000 I | pkg/flags: recognized environment variable ETCD_QUOKKA=1
`
	for _, prompt := range []string{"+ ", "trace> "} {
		script := "PS4='" + prompt + "'; set -x; . ./settings; cat entries"
		output := outputOfJob(t, "sh", map[string]string{"job": script, "settings": "A='marble\nmarble'", "entries": entries})
		log := Log{Masker: new(Masker)}
		log.Masker.LearnScript(script, nil)

		var got strings.Builder
		for _, b := range []byte(output + "end") {
			got.WriteString(log.Add([]byte{b}))
		}
		got.WriteString(log.End())
		if strings.Contains(got.String(), "marble") || !strings.HasSuffix(got.String(), entries+"end") {
			t.Errorf("%q: got\n%s\nwant etcd's entries, and no value", prompt, got.String())
		}
	}
}

func TestTheLogKeepsAStackDump(t *testing.T) {
	const dump = "fatal error: fault\ngoroutine 1 gp=0xc000002380 m=0 [running]:\nbbolt.(*Tx).page(0xc0001)\n"
	log := Log{Masker: new(Masker)}
	log.Add([]byte("+ A=one\n"))
	if got := log.Add([]byte(dump)); got != dump {
		t.Errorf("got %q, want it unchanged", got)
	}
}
