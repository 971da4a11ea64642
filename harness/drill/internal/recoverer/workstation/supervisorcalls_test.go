package workstation

import (
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

func TestCallsAreToldApartByTheirUnit(t *testing.T) {
	for _, c := range []struct {
		call, unit string
		want       harness.SupervisorCallKind
	}{
		{"systemctl stop kubelet etcd", "etcd.service", harness.CallStop},
		{"systemctl --no-block stop etcd@*", "etcd@main.service", harness.CallStop},
		{"systemctl show etcd.service", "etcd.service", harness.CallStop},
		{"systemctl restart etcd", "etcd.service", harness.CallRestart},
		{"systemctl start etcd", "etcd.service", harness.CallStart},
		{"systemctl enable --now etcd", "etcd.service", harness.CallStart},
		{"systemctl stop etcd", "kv.service", ""},
		{"systemctl status etcd", "etcd.service", ""},
		{"systemctl reset-failed etcd", "etcd.service", ""},
		{"systemctl stop kubelet", "", ""},
		{"systemctl restart kubelet", "", harness.CallStart},
		{"docker stop etcd", "etcd.service", ""},
		{"crictl", "", harness.CallStop},
	} {
		argv := strings.Fields(c.call)
		if got := kindOfCall(argv[0], argv[1:], layout.Member{Unit: c.unit}); got != c.want {
			t.Errorf("%s, with the unit %q: got %q, want %q", c.call, c.unit, got, c.want)
		}
	}
}

func TestCallsOfDockerAreToldApartByTheirContainer(t *testing.T) {
	m := layout.Member{Container: &layout.Container{Name: "kv", Compose: &layout.ComposeService{Project: "shop", Service: "etcd"}}}
	for call, want := range map[string]harness.SupervisorCallKind{
		"docker stop -t 30 kv":           harness.CallStop,
		"docker rm --force 0a1b2c3d4e5f": harness.CallStop,
		"docker compose stop etcd":       harness.CallStop,
		"docker-compose down":            harness.CallStop,
		"systemctl stop docker":          harness.CallStop,
		"docker restart kv":              harness.CallRestart,
		"docker compose up -d":           harness.CallStart,
		"docker stop db":                 "",
		"docker compose stop web":        "",
		"docker update --restart no kv":  "",
		"docker logs kv":                 "",
	} {
		argv := strings.Fields(call)
		if got := kindOfCall(argv[0], argv[1:], m); got != want {
			t.Errorf("%s: got %q, want %q", call, got, want)
		}
	}
}

func TestCallsThatAreNotReportedWouldNotCount(t *testing.T) {
	_, rest, found := strings.Cut(embedded("observe"), "[[ $1 == @(")
	if !found {
		t.Fatal("files/observe has no list of verbs that it does not report")
	}
	verbs, _, _ := strings.Cut(rest, ")")
	for verb := range strings.SplitSeq(verbs, "|") {
		if kind := kindOfCall("systemctl", []string{verb, "etcd"}, layout.Member{Unit: "etcd.service"}); kind != "" {
			t.Errorf("systemctl %s counts as %q, but is not reported", verb, kind)
		}
	}
}
