package layout

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
)

func lose(t *testing.T, cluster string, members int, kind harness.Replacement, hosts ...string) *Cluster {
	t.Helper()
	c := load(t, cluster, members)
	if err := c.Lose(hosts, kind); err != nil {
		t.Fatal(err)
	}
	return c
}

func TestEachReplacementLeavesItsHosts(t *testing.T) {
	for kind, want := range map[harness.Replacement]string{
		"":                          "m1 m2 m3 m4 m5",
		harness.ReplacementPrepared: "m1 m2 m3 m4 m5",
		harness.ReplacementBooted:   "m1 m2 m3 m4 m5",
		harness.ReplacementEmpty:    "m1 m2 m3 m4 m5",
		harness.ReplacementNew:      "m1 m3 m5 m6 m7",
		harness.ReplacementNone:     "m1 m3 m5",
	} {
		for _, cluster := range Builtins {
			var hosts []string
			for _, m := range lose(t, cluster, 5, kind, "m2", "m4").MembersAfterLoss() {
				hosts = append(hosts, m.Host)
				if !strings.Contains(m.PeerURL, "//"+m.Host+":") || m.Name != m.Host {
					t.Errorf("%s, %s: %s has the member %s at %s", cluster, kind, m.Host, m.Name, m.PeerURL)
				}
			}
			if got := strings.Join(hosts, " "); got != want {
				t.Errorf("%s, %s: got %s, want %s", cluster, kind, got, want)
			}
		}
	}
}

func TestANewMachineHasItsOwnNameAndAddress(t *testing.T) {
	c := lose(t, samples+"tls", 0, harness.ReplacementNew, "m2")
	m := c.NewMachines[0]
	got := []string{m.Host, m.Hostname, m.Name, m.Address.String(), m.PeerURL, m.DataDir}
	want := []string{"m4", "db-2-new", "db-2-new", "192.0.2.14", "https://192.0.2.14:7380", c.Members[1].DataDir}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	if lost := c.Members[1]; lost.PeerURL != "https://192.0.2.12:7380" {
		t.Errorf("the lost host's peer URL became %s", lost.PeerURL)
	}
}

func TestRenamingLeavesOtherWordsAlone(t *testing.T) {
	r := renaming{"etcd": "etcd-new", "db-1": "db-1-new", "10.0.0.1": "10.0.0.4"}
	for text, want := range map[string]string{
		"ETCD_INITIAL_CLUSTER=db-1=http://10.0.0.1:2380,db-10=http://10.0.0.10:2380": "ETCD_INITIAL_CLUSTER=db-1-new=http://10.0.0.4:2380,db-10=http://10.0.0.10:2380",
		"cert-file: /etc/ssl/db-1/db-1.pem":                                          "cert-file: /etc/ssl/db-1/db-1.pem",
		"User=etcd\nExecStart=/usr/bin/etcd --name etcd":                             "User=etcd\nExecStart=/usr/bin/etcd --name etcd-new",
		"advertise-client-urls: http://etcd:2379\r\n":                                "advertise-client-urls: http://etcd-new:2379\r\n",
	} {
		if got := r.applyTo(text); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestAnEmptyMachineLacksTheFilesWithSettings(t *testing.T) {
	for cluster, want := range map[string]string{
		"systemd":       "/etc/default/etcd",
		"kubeadm":       "/etc/kubernetes/manifests/etcd.yaml",
		"docker":        "/opt/etcd/docker-compose.yml",
		samples + "tls": "/etc/etcd.env",
	} {
		c := lose(t, cluster, 0, harness.ReplacementEmpty, "m3")
		if got := c.Members[2].ConfigurationFiles(); !slices.Equal(got, []string{want}) {
			t.Errorf("%s: got %q, want %s", cluster, got, want)
		}
		if !c.IsWithheld("m3", want) || c.IsWithheld("m1", want) || c.IsWithheld("m3", "/etc/hosts") {
			t.Errorf("%s: only %s on m3 should be withheld", cluster, want)
		}
	}
}

func TestTheDrillsReplacementOverridesThatOfTheCluster(t *testing.T) {
	t.Chdir(t.TempDir())
	write(t, unit("ExecStart=/usr/bin/etcd --data-dir /var/lib/etcd")+"-- cluster.yaml --\nreplacement: booted\n")
	for kind, want := range map[harness.Replacement]harness.Replacement{"": harness.ReplacementBooted, harness.ReplacementEmpty: harness.ReplacementEmpty} {
		if got := lose(t, "c", 0, kind, "m1").Replacement; got != want {
			t.Errorf("with %q: got %s, want %s", kind, got, want)
		}
	}
}

func TestAnEmptyReplacementInDockerMeansTheSameInClusterYAML(t *testing.T) {
	for _, c := range []struct {
		settings                    string
		kind                        harness.Replacement
		lacksFiles, lacksContainers bool
	}{
		{"replacement: prepared", harness.ReplacementEmpty, true, true},
		{"replacement: empty", "", true, true},
		{"replacement: empty", harness.ReplacementPrepared, false, false},
		{"replacement-has-containers: false", "", false, true},
		{"replacement-has-containers: false", harness.ReplacementPrepared, false, true},
		{"replacement-has-containers: false", harness.ReplacementBooted, false, false},
	} {
		dir := filepath.Join(t.TempDir(), "c")
		if err := Write(dir, "docker"); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(dir, settingsFile), []byte(c.settings), 0o600); err != nil {
			t.Fatal(err)
		}
		cluster := lose(t, dir, 0, c.kind, "m1")
		files, containers := cluster.ComesBackEmpty("m1"), cluster.Members[0].Container.EmptyReplacement
		if files != c.lacksFiles || containers != c.lacksContainers {
			t.Errorf("%s, and %q in the drill: lacks files %t and containers %t, want %t and %t", c.settings, c.kind, files, containers, c.lacksFiles, c.lacksContainers)
		}
	}
}
