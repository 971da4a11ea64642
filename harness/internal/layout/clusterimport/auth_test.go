//go:build linux

package clusterimport

import (
	"net"
	"os"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/fixtures/localetcd"
	"github.com/etcd-firedrill/firedrill/fixtures/pki"
	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
	"github.com/etcd-firedrill/firedrill/fixtures/testdata/sidebyside"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

func TestMain(m *testing.M) {
	localetcd.Main()
	os.Exit(sidebyside.Tests{M: m}.Run())
}

const (
	rootPassword    = "it's $root"
	patroniPassword = "Patr0ni-9"
	patroniOnB      = `
-- b/says/real --
ADDRESS
-- b/says/list-units --
patroni.service loaded active running
-- b/etc/systemd/system/patroni.service --
[Service]
ExecStart=/usr/bin/patroni /etc/patroni/config.yml
-- b/etc/patroni/config.yml --
scope: orders
name: b
etcd3:
  url: https://patroni:` + patroniPassword + `@a:PORT
  cacert: /pki/ca.crt
  cert: /pki/app.crt
  key: /pki/app.key
`
)

// securedEtcd is a real etcd with mutual TLS and the users root and patroni. It is the node "a", and "b" has Patroni's settings.
type securedEtcd struct {
	t         *testing.T
	authority *pki.Authority
	address   string
}

func startSecuredEtcd(t *testing.T, flags ...string) securedEtcd {
	t.Helper()
	needs.Declare(t, needs.CPU)
	cluster := localetcd.New(t.TempDir(), 1)
	m := cluster.Members[0]
	clientURL, peerURL := "https://"+m.Endpoint, strings.Replace(m.PeerURL(), "http:", "https:", 1)
	flags = append(flags, "--name=a", "--initial-cluster=a="+peerURL, "--bcrypt-cost=4",
		"--advertise-client-urls="+clientURL, "--listen-client-urls="+clientURL,
		"--initial-advertise-peer-urls="+peerURL, "--listen-peer-urls="+peerURL)
	for _, side := range []string{"--", "--peer-"} {
		flags = append(flags, side+"client-cert-auth", side+"trusted-ca-file=/pki/ca.crt", side+"cert-file=/pki/a.crt", side+"key-file=/pki/a.key")
	}
	unit := "-- a/etc/systemd/system/etcd.service --\n[Service]\nExecStart=/usr/bin/etcd --data-dir=/var/lib/etcd " + strings.Join(flags, " ")
	address, port, _ := net.SplitHostPort(m.Endpoint)
	more := strings.NewReplacer("ADDRESS", address, "PORT", port).Replace("\n[Install]\nWantedBy=multi-user.target\n-- a/says/real --\nADDRESS" + patroniOnB)
	fakeNodes(t, memberNode("a")+unit+more)
	t.Setenv(loginVariable, "")
	self, err := os.Executable()
	must(t, err)
	must(t, os.Symlink(self, "a/usr/bin/etcdctl"))

	e := securedEtcd{t: t, address: address}
	e.authority, err = pki.New("test", time.Now())
	must(t, err)
	e.issue("a/pki/a", "a")
	e.issue("b/pki/app", "")
	must(t, m.Start(strings.Fields(strings.ReplaceAll(strings.Join(flags, " "), "=/pki", "=a/pki"))...))
	t.Cleanup(func() { must(t, cluster.Stop()) })

	for _, args := range [][]string{
		{"user", "add", "root:" + rootPassword}, {"user", "add", "patroni:" + patroniPassword}, {"user", "grant-role", "root", "root"},
		{"user", "add", "job:R1ght-77"}, {"user", "grant-role", "job", "root"}, {"auth", "enable"},
	} {
		etcdctl, err := localetcd.Tool("etcdctl", append(args, "--endpoints="+clientURL, "--dial-timeout=1m", "--command-timeout=1m",
			"--cacert=a/pki/ca.crt", "--cert=a/pki/a.crt", "--key=a/pki/a.key")...)
		must(t, err)
		if output, err := etcdctl.CombinedOutput(); err != nil {
			t.Fatalf("etcdctl %s: %v\n%s", args, err, output)
		}
	}
	return e
}

// issue writes a certificate and its key. It writes the CA's certificate beside them, unless that exists.
func (e securedEtcd) issue(stem, commonName string) {
	pair, err := e.authority.IssueAs(commonName, time.Now(), "a", e.address, "127.0.0.1") // etcd checks a peer's source address
	must(e.t, err)
	if ca := stem[:1] + "/pki/ca.crt"; content(ca) == "" {
		edit(e.t, ca, "", string(e.authority.CertPEM()))
	}
	must(e.t, os.WriteFile(stem+".crt", pair.CertPEM(), 0o600))
	must(e.t, os.WriteFile(stem+".key", pair.KeyPEM(), 0o600))
}

func importBoth(t *testing.T) (text string, c *layout.Cluster) {
	t.Helper()
	must(t, os.RemoveAll("out"))
	text, err := run(t, Options{}, "a", "b")
	must(t, err)
	c, err = layout.Load("out", 0, nil)
	must(t, err)
	wantNoSecrets(t, text)
	return text, c
}

func wantNoSecrets(t *testing.T, output string) {
	t.Helper()
	wantNotIn(t, output+content("arguments")+content("out/cluster.yaml")+content(baselinePath)+content("out/b/etc/patroni/config.yml"),
		"$root", patroniPassword, "token")
	wantNotIn(t, content("sent"), "PRIVATE KEY")
}

func TestTheMethodIsFoundByALoginOrIsUnknown(t *testing.T) {
	e := startSecuredEtcd(t)
	g := NewWithT(t)

	text, c := importBoth(t)
	wantIn(t, text, "the method of logging in to etcd is unknown", "etcdserver: user name not found")
	wantIn(t, content("out/cluster.yaml"), "auth: unknown\n", "operator-certificate:\n  ca: /pki/ca.crt\n  cert: /pki/%H.crt\n")
	g.Expect(c.Auth.ByCertificate).To(BeFalse())
	g.Expect(c.SuspectLines()).To(BeEmpty())
	wantDiff(t, DiffOptions{}) // only the peer port lists the members

	t.Setenv(loginVariable, "root:wrong")
	wantIn(t, wantDiff(t, DiffOptions{Update: true}), "the user root of ETCDCTL_USER did not log in", "authentication failed")
	t.Setenv(loginVariable, "root:"+rootPassword)
	wantNoSecrets(t, wantDiff(t, DiffOptions{Update: true}, "updated a: etcd's authentication is password on the node"))
	t.Setenv(loginVariable, "")
	wantDiff(t, DiffOptions{})

	e.issue("a/pki/admin", "root")
	must(t, os.Chmod("a/pki/admin.key", 0o600))
	edit(t, "out/cluster.yaml", "auth: password", "auth: password # stays")
	wantDiff(t, DiffOptions{Update: true}, "updated a: client certificates: only the node has /pki/admin.crt")
	_, c = importBoth(t)
	g.Expect(c.Auth.ByCertificate).To(BeTrue())
	g.Expect(c.Members[0].OperatorTLS.ClientCert).To(Equal("/pki/admin.crt"))
	wantDiff(t, DiffOptions{})

	e.issue("a/pki/admin", "nobody")
	wantDiff(t, DiffOptions{}, "differs a: etcd's authentication is unknown on the node, and certificate in the directory")
}

func TestPatronisCertificateIsRecordedWithWhatEtcdThinksOfIt(t *testing.T) {
	e := startSecuredEtcd(t)
	g := NewWithT(t)
	want := layout.Certificate{CA: "/pki/ca.crt", Cert: "/pki/app.crt", Key: "/pki/app.key"}
	edit(t, "b/pki/app.crt", "", content("b/pki/app.key")) // a file with both must not leave the node

	text, c := importBoth(t)
	wantIn(t, text, "b: the login of patroni.service to etcd works")
	g.Expect(c.Others[0].Certificates).To(ConsistOf(want))
	g.Expect(c.Auth.Confined).To(Equal(map[string][]string{"patroni": {"/service/"}}))

	const (
		changed = "b: the certificates of applications and jobs: "
		refused = "differs b: etcd refuses the login of patroni.service: "
	)
	edit(t, "b/etc/patroni/config.yml", patroniPassword, "Patr0ni-8")
	wantDiff(t, DiffOptions{}, refused)
	edit(t, "b/etc/patroni/config.yml", "Patr0ni-8", patroniPassword)

	e.issue("b/pki/app", "patroni")
	wantDiff(t, DiffOptions{Update: true}, "updated "+changed, refused+`etcd answered "CommonName of client`)
	wantIn(t, content("out/cluster.yaml"), "common-name: patroni")

	var err error
	e.authority, err = pki.New("another", time.Now())
	must(t, err)
	e.issue("b/pki/app", "")
	wantDiff(t, DiffOptions{Update: true}, "updated "+changed, refused+"curl: (")
	c, err = layout.Load("out", 0, nil)
	must(t, err)
	want.Refused = true
	g.Expect(c.Others[0].Certificates).To(ConsistOf(want))
	g.Expect(c.SuspectLines()).To(BeEmpty())
}

func TestPatronisLoginIsTriedWithoutACertificate(t *testing.T) {
	startSecuredEtcd(t)
	edit(t, "b/etc/patroni/config.yml", "  cert: /pki/app.crt\n  key: /pki/app.key\n", "")
	text, _ := importBoth(t)
	wantIn(t, text, "etcd refuses the login of patroni.service: curl: (") // this etcd requires one
	wantIn(t, content("arguments"), "--cacert /pki/ca.crt -d @- https://")

	edit(t, "b/etc/patroni/config.yml", "  cacert: /pki/ca.crt\n", "")
	text, _ = importBoth(t)
	wantIn(t, text, "could not try the login of patroni.service to etcd: curl: (60)") // no password goes to an unknown server
}

func TestWithoutTheGatewayEtcdctlTellsAndFailuresShowTheirErrors(t *testing.T) {
	startSecuredEtcd(t, "--enable-grpc-gateway=false")
	t.Setenv(loginVariable, "root:"+rootPassword)
	importBoth(t)
	wantIn(t, content("out/cluster.yaml"), "auth: password\n")

	must(t, os.Remove("a/usr/bin/etcdctl"))
	edit(t, "a/pki/a.key", "PRIVATE KEY", "BROKEN")
	wantDiff(t, DiffOptions{}, "unread a: etcd did not list its members (on the client port: curl: (58)",
		"unread a: could not determine etcd's authentication: curl: (58)", "unread a: could not determine etcd's version: curl: (58)",
		"differs a: etcd's programs")
}

func TestTheCertificateOfABackupJobIsRecorded(t *testing.T) {
	e := startSecuredEtcd(t)
	must(t, os.Mkdir("a/closed", 0o755))
	e.issue("a/closed/backup", "root")
	edit(t, "a/etc/cron.d/etcd", "",
		"@daily root etcdctl --cacert=/pki/ca.crt --cert /closed/backup.crt --key '/closed/backup.key' snapshot save /srv/etcd.db\n")

	_, c := importBoth(t)
	g := NewWithT(t)
	g.Expect(c.Members[0].Certificates).To(ConsistOf(
		layout.Certificate{CA: "/pki/ca.crt", Cert: "/closed/backup.crt", Key: "/closed/backup.key", CommonName: "root", Private: true}))
	g.Expect(c.Members[0].OperatorTLS.ClientCert).To(Equal("/closed/backup.crt"), "the only one that logs in")
	wantDiff(t, DiffOptions{})
}

func TestThePasswordOfABackupJobIsTried(t *testing.T) {
	e := startSecuredEtcd(t)
	e.issue("a/pki/job", "")
	const save = "etcdctl --cacert=/pki/ca.crt --cert=/pki/job.crt --key=/pki/job.key"
	const job = "the login of the backup job /etc/cron.d/etcd"
	edit(t, "a/etc/cron.d/etcd", "", "@daily root /opt/save\n")
	edit(t, "a/opt/save", "", "#!/bin/sh\nexport ETCDCTL_USER='root:Wr0ng-77'\n"+save+" snapshot save /srv/etcd.db\n")
	text, _ := importBoth(t)
	wantIn(t, text, "etcd refuses "+job, "authentication failed")
	wantNotIn(t, text+content("arguments"), "Wr0ng-77")
	wantDiff(t, DiffOptions{}, "differs a: etcd refuses "+job)

	edit(t, "a/opt/save", "root:Wr0ng-77", "patroni:"+patroniPassword)
	text, _ = importBoth(t)
	wantIn(t, text, "etcd refuses "+job, "permission denied") // a snapshot needs the role root

	edit(t, "a/opt/save", "patroni:"+patroniPassword, "job:R1ght-77")
	text, _ = importBoth(t)
	wantIn(t, text, job+" to etcd works")
	wantNotIn(t, text+content("arguments"), "R1ght-77")
	wantDiff(t, DiffOptions{})

	for _, change := range [][2]string{{"'job:R1ght-77'", `"root:$(cat /etc/secret)"`}, {"'job:R1ght-77'", `job:R1ght\-77`}, {"snapshot", "--endpoints=b:1 snapshot"}} {
		edit(t, "a/opt/save", change[0], change[1])
		text, _ = importBoth(t)
		wantIn(t, text, "could not try "+job)
		edit(t, "a/opt/save", change[1], change[0])
	}
}

func TestAKeyThatABackupJobCannotReadIsReportedAndRecorded(t *testing.T) {
	const save = "etcdctl --cacert=/pki/ca.crt --cert=/pki/job.crt --key=/pki/job.key snapshot save /srv/etcd.db\n"
	for job, files := range map[string]map[string]string{
		"/etc/cron.d/etcd": {"a/etc/cron.d/etcd": "@daily backup " + save},
		"etcd-save.timer": {
			"a/etc/systemd/system/etcd-save.service": "[Service]\nUser=backup\nExecStart=/usr/bin/" + save,
			"a/etc/systemd/system/etcd-save.timer":   "[Timer]\nOnCalendar=daily\n",
			"a/says/list-units":                      "etcd-save.service loaded inactive dead\n",
		},
	} {
		t.Run(job, func(t *testing.T) {
			e := startSecuredEtcd(t)
			g := NewWithT(t)
			e.issue("a/pki/job", "root")
			for name, text := range files {
				edit(t, name, "", text)
			}
			edit(t, "a/says/unreadable-by-backup", "", "/pki/job.key\n")

			text, c := importBoth(t)
			wantIn(t, text, "the backup job "+job+" runs as backup, who cannot read its key /pki/job.key")
			g.Expect(c.Members[0].Certificates).To(ConsistOf(HaveField("Owner", Not(BeEmpty()))))
			wantDiff(t, DiffOptions{}, "differs a: the backup job "+job+" runs as backup")

			must(t, os.Remove("a/says/unreadable-by-backup"))
			wantDiff(t, DiffOptions{Update: true}, "updated a: the certificates of applications and jobs")
			wantNotIn(t, content("out/cluster.yaml"), "owner:")
		})
	}
}
