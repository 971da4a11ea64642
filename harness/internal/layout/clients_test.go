package layout

import (
	"strings"
	"testing"

	. "github.com/onsi/gomega"
)

const (
	memberWithTLS = `-- db/etc/systemd/system/etcd.service --
[Service]
ExecStart=/usr/bin/etcd --advertise-client-urls=https://db:2379 --client-cert-auth \
 --cert-file=/pki/db.crt --key-file=/pki/db.key --trusted-ca-file=/pki/ca.crt \
 --peer-cert-file=/pki/peer.crt --peer-key-file=/pki/peer.key --peer-trusted-ca-file=/pki/ca.crt
`
	patroniWithTLS = `-- HOST/etc/patroni/config.yml --
scope: orders
name: HOST
etcd3: {host: db, protocol: https, cacert: /app/ca.crt, cert: DIR/app.crt, key: DIR/app.key, username: patroni, password: its-own}
`
)

func patroniOn(host, dir string) string {
	return strings.NewReplacer("HOST", host, "DIR", dir).Replace(patroniWithTLS)
}

func TestOnlyACertificateOfTheServersIsTheOperators(t *testing.T) {
	const (
		pg     = "hosts: {pg: {etcd: false, units: [patroni]}}\n"
		onDB   = "hosts: {db: {units: [patroni]}}\n"
		far    = "client-certificates: [{cert: /app/app.crt, key: /app/app.key}]\n"
		beside = "client-certificates: [{cert: /pki/app.crt, key: /pki/app.key}]\n"
		both   = "client-certificates: [{cert: /pki/app.crt, key: /pki/app.key}, {cert: /pki/root.crt, key: /pki/root.key}]\n"
		web    = "-- web/etc/shop.env --\nCERT=/pki/app.crt\n"
		job    = "-- db/usr/local/bin/save --\nCERT=/pki/app.crt\n"
	)
	for name, c := range map[string]struct{ archive, want string }{
		"Patroni's":                    {pg + far + patroniOn("pg", "/app"), "/pki/peer.crt"},
		"Patroni's, on a member":       {onDB + beside + patroniOn("db", "/pki"), "/pki/peer.crt"},
		"Patroni's, with certificates": {"auth: certificate\n" + pg + far + patroniOn("pg", "/app"), "/pki/peer.crt"},
		"another application's":        {beside + web, "/pki/peer.crt"},
		"before an administrator's":    {"auth: certificate\n" + both + web, "/pki/root.crt"},
		"of no known client":           {far, "/pki/peer.crt"},
		"of an earlier import":         {beside, "/pki/app.crt"},
		"a job's, next to Patroni":     {onDB + beside + job + patroniOn("db", "/app"), "/pki/app.crt"},
		"the only one that may log in": {"auth: certificate\n" + beside + web, "/pki/app.crt"},
		"stated":                       {both + "operator-certificate: {cert: /root/%H.crt, key: /root/%H.key}\n", "/root/db.crt"},
		"stated for the host":          {both + "hosts: {db: {operator-certificate: {cert: /pki/db.crt, key: /pki/db.key}}}\n", "/pki/db.crt"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			write(t, memberWithTLS+"-- cluster.yaml --\n"+c.archive)
			m := load(t, "c", 0).Members[0]
			g := NewWithT(t)
			g.Expect(m.OperatorTLS).To(And(HaveField("ClientCert", c.want), HaveField("CA", "/pki/ca.crt")))
			if !m.IsEtcdKey(m.OperatorTLS.ClientKey) {
				g.Expect(m.ToolClients()).To(ContainElement(m.OperatorTLS), "the certificates that are issued and backed up")
			}

			d, err := ReadDirectory("c")
			g.Expect(err).NotTo(HaveOccurred())
			g.Expect(d.Hosts[0].Member.OperatorTLS).To(Equal(m.OperatorTLS))
		})
	}
}

func TestAnApplicationsCertificateBesideEtcdsChangesNoTool(t *testing.T) {
	const (
		listed = "client-certificates: [{cert: /pki/app.crt, key: /pki/app.key}]\n"
		onDB   = "hosts: {db: {units: [patroni]}}\n"
		onPG   = "hosts: {pg: {etcd: false, units: [patroni]}}\n"
		shop   = "hosts: {db: {units: [shop]}}\n-- db/etc/systemd/system/shop.service --\n[Service]\nExecStart=/usr/bin/shop"
	)
	twoCAs := strings.Replace(memberWithTLS, "peer-trusted-ca-file=/pki/ca.crt", "peer-trusted-ca-file=/pki/peers.crt", 1)
	for name, c := range map[string]struct{ member, application string }{
		"Patroni on a member, with two CAs":      {twoCAs, onDB + patroniOn("db", "/pki")},
		"Patroni on a member, with certificates": {memberWithTLS, "auth: certificate\n" + onDB + patroniOn("db", "/pki")},
		"Patroni on its own host, with two CAs":  {twoCAs, onPG + patroniOn("pg", "/pki")},
		"in a unit on a member":                  {memberWithTLS, shop + " --cert /pki/app.crt\n"},
		"in its environment file":                {memberWithTLS, shop + "\nEnvironmentFile=/etc/shop.env\n-- db/etc/shop.env --\nCERT=/pki/app.crt\n"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			write(t, c.member+"-- cluster.yaml --\n"+listed+c.application)
			m := load(t, "c", 0).Members[0]
			g := NewWithT(t)
			g.Expect(m.OperatorTLS).To(Equal(m.OwnClient()))
			g.Expect(m.ToolClients()).To(BeEmpty())

			d, err := ReadDirectory("c")
			g.Expect(err).NotTo(HaveOccurred())
			g.Expect(d.Hosts[0].Member.OperatorTLS).To(Equal(m.OperatorTLS))
		})
	}
}

func TestPatroniGetsItsCertificateAndItsUser(t *testing.T) {
	const stated = "{cert: /app/app.crt, key: /app/app.key, common-name: shop, refused: true}"
	for certificates, want := range map[string]Certificate{
		"":     {CA: "/app/ca.crt", Cert: "/app/app.crt", Key: "/app/app.key", IsAssumed: true},
		stated: {Cert: "/app/app.crt", Key: "/app/app.key", CommonName: "shop", Refused: true},
	} {
		t.Chdir(t.TempDir())
		write(t, memberWithTLS+patroniOn("pg", "/app")+"-- cluster.yaml --\nauth: unknown\npasswords: {patroni: its-own, rescue: made-up}\n"+
			"hosts: {pg: {etcd: false, units: [patroni], certificates: ["+certificates+"]}}\n")
		c := load(t, "c", 0)

		g := NewWithT(t)
		g.Expect(c.Others[0].Certificates).To(ConsistOf(want))
		g.Expect(c.Members[0].Certificates).To(BeEmpty())
		g.Expect(c.Members[0].Clients).To(BeEmpty())
		g.Expect(c.Auth.Applications).To(Equal(map[string]string{"patroni": "its-own"}))
		user, _ := c.Auth.Operator()
		g.Expect(user).To(Equal("rescue"))
	}
}

func TestPatroniWithoutCacertGetsTheDrillsCA(t *testing.T) {
	t.Chdir(t.TempDir())
	write(t, memberWithTLS+"-- pg/etc/patroni/config.yml --\n{scope: orders, name: pg, etcd3: {host: db, protocol: https}}\n"+
		"-- cluster.yaml --\nhosts: {pg: {etcd: false, units: [patroni]}}\n")
	NewWithT(t).Expect(load(t, "c", 0).Others[0].Certificates).To(ConsistOf(Certificate{CA: PatroniCA, IsAssumed: true}))
}

func TestAnEditedPasswordDoesNotLockOutAnImportedPatroni(t *testing.T) {
	for user, want := range map[string]string{"patroni": "REDACTED", "root": "made-up"} {
		t.Chdir(t.TempDir())
		settings := strings.NewReplacer("its-own", "REDACTED", "username: patroni", "username: "+user).Replace(patroniOn("pg", "/app"))
		write(t, memberWithTLS+settings+"-- cluster.yaml --\npasswords: {root: made-up, patroni: made-up}\nhosts: {pg: {etcd: false, units: [patroni]}}\n")
		c := load(t, "c", 0)

		g := NewWithT(t)
		g.Expect(c.Auth.Users()).To(HaveKeyWithValue(user, want))
		g.Expect(c.Auth.Confined).To(BeEmpty(), "a user in passwords has the role root")
		g.Expect(strings.Contains(strings.Join(c.Notes, "\n"), "etcd will refuse Patroni on pg")).To(Equal(user == "root"))
	}
}
