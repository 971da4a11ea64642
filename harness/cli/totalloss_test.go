package cli

import (
	"fmt"
	"strings"
	"testing"
)

const planWithTotalLoss = `cluster: ./lost
disasters:
  quorum-lost:
    - runbook: scripts/rebuild.sh
      victim: m1
      rto: 1m
    - runbook: scripts/restore.sh
      victim: all
      rto: 2m
`

// writeTotalLossPlan writes that plan, and a cluster with these hosts and a backup job.
func writeTotalLossPlan(t *testing.T, hosts ...string) {
	writeInput(t, "firedrill.yaml", planWithTotalLoss)
	for _, script := range []string{"scripts/rebuild.sh", "scripts/restore.sh", "lost/all/opt/backup.sh"} {
		writeInput(t, script, "#!/bin/bash\ntrue\n")
	}
	writeInput(t, "lost/cluster.yaml", "backup-job: {script: /opt/backup.sh, files: [s3://vault/etcd]}\n")
	writeInput(t, "lost/all/etc/systemd/system/etcd.service", "[Service]\nEnvironmentFile=/etc/default/etcd\nExecStart=/usr/local/bin/etcd\n"+
		"[Install]\nWantedBy=multi-user.target\n")

	var peers []string
	for i, host := range hosts {
		peers = append(peers, fmt.Sprintf("%s=http://n%d:2380", host, i))
	}
	for i, host := range hosts {
		writeInput(t, fmt.Sprintf("lost/n%d/etc/default/etcd", i), fmt.Sprintf(`ETCD_NAME=%s
ETCD_DATA_DIR=/var/lib/etcd
ETCD_LISTEN_PEER_URLS=http://0.0.0.0:2380
ETCD_LISTEN_CLIENT_URLS=http://0.0.0.0:2379
ETCD_INITIAL_ADVERTISE_PEER_URLS=http://n%d:2380
ETCD_ADVERTISE_CLIENT_URLS=http://n%[2]d:2379
ETCD_INITIAL_CLUSTER=%s
`, host, i, strings.Join(peers, ",")))
	}
}

func TestTotalLossHasItsOwnRunbook(t *testing.T) {
	for _, c := range []struct{ hosts, line, want string }{
		{"a b c", "test", "scripts/rebuild.sh [n0 n2]; scripts/restore.sh [all]; "},
		{"a b c", "test --victim all", "scripts/restore.sh [all]; "},
		{"a b c", "test --victim a,b,c", "scripts/restore.sh [n0 n1 n2]; "},
		{"a b c", "test --victim b,c", "scripts/rebuild.sh [n1 n2]; "},
		{"a", "test", "scripts/rebuild.sh [n0]; scripts/restore.sh [all]; "},
		{"a", "test --victim each", "scripts/rebuild.sh [n0]; scripts/restore.sh [all]; "},
		{"a all c", "test --victim all", "scripts/rebuild.sh [n1 n2]; "},
		{"a all c", "run member-lost --cluster ./lost --runbook scripts/rebuild.sh --victim all", "scripts/rebuild.sh [n1]; "},
	} {
		t.Chdir(t.TempDir())
		writeTotalLossPlan(t, strings.Fields(c.hosts)...)
		s, code := withDisasters(t, c.line+" --parallel 1")
		got := ""
		for _, o := range s.options {
			got += fmt.Sprintf("%s %v; ", o.RunbookName, o.Victims)
		}
		if code != exitHeld || got != c.want {
			t.Errorf("%s on %s: got exit %d and %q, want %q\n%s", c.line, c.hosts, code, got, c.want, &s.stderr)
		}
	}
}

func TestTotalLossOnAGameDay(t *testing.T) {
	p := newPlanApp(t)
	writeTotalLossPlan(t, "a", "b", "c")
	play := func(flags string) string {
		p.call("gameday --plan firedrill.yaml "+flags, exitHeld)
		return fmt.Sprint(p.jobs[1].Options.RunbookName, p.jobs[0].Options.Victims)
	}
	p.same("the usual game day", play("quorum-lost"), "scripts/rebuild.sh[n0 n2]")
	p.same("the loss of every host", play("quorum-lost --victim all"), "scripts/restore.sh[all]")

	drawn := map[string]bool{}
	for seed := 1; seed < 20 && len(drawn) < 2; seed++ {
		drawn[play(fmt.Sprint("--seed ", seed))] = true
	}
	p.same("the surprises", drawn, "map[scripts/rebuild.sh[n0 n2]:true scripts/restore.sh[all]:true]")
}

func TestTotalLossIsRefused(t *testing.T) {
	t.Chdir(t.TempDir())
	writeTotalLossPlan(t, "a", "b", "c")
	for plan, want := range map[string]string{
		strings.Replace(planWithTotalLoss, "all", "m2", 1): "line 7: quorum-lost cannot have this further entry",
		strings.Replace(planWithTotalLoss, "m1", "all", 1): "line 7: quorum-lost cannot have this further entry",
		planWithTotalLoss + "      replacement: none\n":    "the hosts cannot all stay away",
	} {
		writeInput(t, "firedrill.yaml", plan)
		if s, code := withDisasters(t, "test"); code != exitBroke || !strings.Contains(s.stderr.String(), want) {
			t.Errorf("got exit %d and %s, want a refusal with %q", code, &s.stderr, want)
		}
	}
}

func TestTotalLossHasItsOwnStatus(t *testing.T) {
	for _, hosts := range []string{"a", "a b c"} {
		s := newStatusApp(t)
		writeTotalLossPlan(t, strings.Fields(hosts)...)
		s.execute(t.Context(), "test", "--parallel", "1")
		writeInput(t, "firedrill.yaml", strings.Replace(planWithTotalLoss, "2m", "1s", 1))

		c := s.testCommand()
		c.SetContext(t.Context())
		status, err := s.computeStatus(c, "firedrill.yaml", nil, defaultRunsDir)
		if err != nil {
			t.Fatal(err)
		}
		if got, want := fmt.Sprint(status.Pending()), "[quorum-lost (every host is lost), empty replacement]"; got != want {
			t.Errorf("on %s: got the pending drills %s, want %s", hosts, got, want)
		}
	}
}
