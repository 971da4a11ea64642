//go:build linux

package systemd

import (
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/lifecycle"
)

func parseUnit(text string) unit {
	u := unit{}
	for line := range strings.Lines(text) {
		name, value, _ := strings.Cut(strings.TrimSuffix(line, "\n"), "=")
		u[name] = value
	}
	return u
}

func TestUnitThatWouldNotStartAfterARebootHasAProblem(t *testing.T) {
	for shown, want := range map[string]string{
		"LoadState=loaded\nUnitFileState=enabled\nNeedDaemonReload=no":       "",
		"LoadState=loaded\nUnitFileState=static\nWantedBy=multi-user.target": "",
		"LoadState=loaded\nUnitFileState=static\nWantedBy=":                  "is not enabled",
		"LoadState=loaded\nUnitFileState=disabled":                           "is not enabled",
		"LoadState=loaded\nUnitFileState=enabled-runtime":                    "is not enabled",
		"LoadState=masked\nUnitFileState=masked":                             "is masked",
		"LoadState=not-found\nUnitFileState=":                                "cannot be loaded",
		"LoadState=loaded\nUnitFileState=enabled\nNeedDaemonReload=yes":      "daemon-reload",
	} {
		if kind, got := parseUnit(shown).problem(); !strings.Contains(got, want) || want == "" && got != "" || (kind == "") != (want == "") {
			t.Errorf("%q: the problem is %q, want %q", shown, got, want)
		}
	}
}

func TestExitHasTheCodeOrTheSignal(t *testing.T) {
	for shown, want := range map[string]harness.EtcdExit{
		"ExecMainCode=1\nExecMainStatus=203": {Code: 203},
		"ExecMainCode=2\nExecMainStatus=9":   {Code: -1, Signal: "killed"},
		"ExecMainCode=3\nExecMainStatus=6":   {Code: -1, Signal: "aborted"},
		"ExecMainCode=0\nExecMainStatus=0":   {Code: -1, Unknown: true},
	} {
		if got := parseUnit(shown).exit(); got != want {
			t.Errorf("%q: %+v, want %+v", shown, got, want)
		}
	}
}

func TestOnlyServersCountAsStarts(t *testing.T) {
	for command, want := range map[string]bool{
		"/usr/bin/etcd": true, "etcd --force-new-cluster": true, "/opt/etcd-v3.5.21 --config-file /x": true, "etcd mistake": true,
		"etcd --version": false, "etcd -h": false, "etcd grpc-proxy start": false, "etcdctl get a": false, "/bin/sh /usr/bin/etcd": false,
	} {
		if lifecycle.IsServer(strings.Fields(command)) != want {
			t.Errorf("%s: a server: %v, want %v", command, !want, want)
		}
	}
}

func TestLastWordsAreEtcdsOrElseSystemds(t *testing.T) {
	const (
		starting = `{"MESSAGE":"Starting etcd...","PRIORITY":"6","UNIT":"etcd.service"}`
		failed   = `{"MESSAGE":"Failed with result 'exit-code'.","PRIORITY":"4","UNIT":"etcd.service"}`
	)
	for entry, want := range map[string]string{
		`{"MESSAGE":"{\"level\":\"fatal\",\"msg\":\"no data\",\"error\":\"permission denied\"}","PRIORITY":"6"}`: "no data: permission denied",
		`{"MESSAGE":"etcd Version: 3.4.23","PRIORITY":"6"} {"MESSAGE":"cannot access data\n","PRIORITY":"2"}`:    "cannot access data",
		`{"MESSAGE":"Failed to load environment files","PRIORITY":"4","UNIT":"etcd.service"}`:                    "Failed to load environment files",
		`{"MESSAGE":[110,111,27],"PRIORITY":"6"}`:                                                                "no\x1b",

		`{"MESSAGE":"{\"level\":\"panic\",\"msg\":\"job failed\",\"panic\":\"nil\",\"stacktrace\":\"a/job\\nruntime.gopanic\\n\\tpanic.go\\nruntime.sigpanic\\na/b.Apply\\n\"}"}`: "job failed: nil, in b.Apply",
	} {
		if got := reasonIn(entries(strings.NewReader(starting + entry + failed))); got != want {
			t.Errorf("%s: %q, want %q", entry, got, want)
		}
	}
}
