package schedule

import (
	"errors"
	"strings"
	"testing"
)

func TestABadScheduleGetsAnErrorWithItsLine(t *testing.T) {
	events := func(lines ...string) string { return "events:\n- " + strings.Join(lines, "\n- ") }
	for text, want := range map[string]string{
		"":                         "the file is empty",
		"- restart m1":             "line 1: a schedule must be a mapping with the keys",
		"seed: 1\nevent: []":       `line 2: unknown key "event"`,
		"seed: x":                  "line 1: seed must be a whole number",
		"aged: 1y":                 "line 1: aged must be true or false",
		"members: 10":              "line 1: members must be from 1 to 9",
		"seed: 1\nevents: []":      "line 2: a schedule requires the key events",
		events("restart: m1"):      "line 2: an event must be a single line",
		events("defragmant m1"):    "did you mean defragment?",
		events("wipe-data m1"):     "line 2: wipe-data m1: etcd is not guaranteed to survive",
		events("restart"):          "the event requires a host",
		events("restart m4"):       `unknown host "m4"; the hosts are m1, m2 and m3`,
		events("restart m1 m2"):    `unexpected word "m2"`,
		events("repair m1"):        "m1 has no fault",
		events("upgrade m1"):       "the event cannot run here: it requires the process runtime and two etcd versions",
		events("partition m1"):     "the event cannot run here: no relay",
		events("cut-all-power m1"): "does not accept a host name",

		events("power-off m1 for 2"):         `"for" requires a duration`,
		events("power-off m1 for 0s"):        `"for" requires a duration`,
		events("power-off m1 for 1s for 2s"): `unexpected word "for"`,
		events("power-off m1 after -1s"):     "durations must be from 0 to 10m",
		events("lose-host m1 for 1s"):        `it does not accept "for"`,
		events("promote-learner m1"):         "m1 is not a learner",
		events("meanwhile kill-etcd m1"):     "requires an operation on the previous line",

		events("compact m1", "meanwhile power-off m1"):        `line 3: meanwhile power-off m1: a fault with "meanwhile" requires a duration`,
		events("compact m1", "meanwhile lose-host m2"):        "requires a fault that preserves the data",
		events("replace-member m1", "meanwhile kill-etcd m1"): "stops and starts etcd on m1 itself",
		events("lose-host m1", "ruin-data m2"):                "line 3: ruin-data m2: m1 has lost its data",
		events("lose-host m1", "repair m1"):                   "use replace-member m1 to recover it",
		events("replace-with-learner m1", "lose-host m2"):     "m1 is still a learner",
		events("power-off m1", "replace-member m2"):           "power-off is still active on m1",
		events("power-off m1", "stop-etcd m2", "compact m3"):  "line 4: compact m3: the cluster has no quorum",
		"members: 2\n" + events("lose-host m1"):               "line 3: lose-host m1: the event requires at least 3 members",
		"events:" + strings.Repeat("\n- restart m1", 1001):    "a list of 1 to 1000",
	} {
		if _, err := Read(strings.NewReader(text), Limits{NoNetwork: errors.New("no relay")}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%.80q: got %v, want %q", text, err, want)
		}
	}
}

func TestAScheduleIsAgedOnlyIfItsFileSaysSo(t *testing.T) {
	// jq writes null for a key that a report omits.
	for line, want := range map[string]bool{"": false, "aged: null": false, "aged: false": false, "aged: true": true} {
		s, err := Read(strings.NewReader(line+"\nevents: restart m1"), Limits{})
		if err != nil || s.Aged != want {
			t.Errorf("%q: got aged %t and the error %v, want %t", line, s.Aged, err, want)
		}
	}
}

func TestAScheduleInAnUnusualFormIsRead(t *testing.T) {
	for _, text := range []string{
		"\ufeffevents:\r\n  - power-off   m5 after 1s for 2s # why\r\nmembers: 5\r\n",
		`{"events": ["power-off m5 for 2000ms after 1s"]}`,
	} {
		s, err := Read(strings.NewReader(text), Limits{Members: 5})
		if got, want := strings.Join(s.Lines(), "; "), "power-off m5 for 2s after 1s"; err != nil || got != want {
			t.Errorf("%q: got %q, %v, want %q", text, got, err, want)
		}
	}
}
