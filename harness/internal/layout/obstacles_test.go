package layout

import (
	"errors"
	"testing"

	. "github.com/onsi/gomega"
)

func TestMistakesInTheSettingsDoNotEndADryRun(t *testing.T) {
	g := NewWithT(t)
	_, err := loadWith(t, new(fakeEngine), withVolume("/srv:/d", "logging: {driver: gelf}")+`-- cluster.yaml --
ssh-usr: admin
ssh-port: none
backup-job: {scrip: /a, file: /b}
images: {tool: absent}
hosts:
  n1: {address: nowhere, aliases: [db]}
`)
	found, ok := errors.AsType[*Obstacles](err)
	g.Expect(ok).To(BeTrue(), "got %v, want obstacles", err)

	var want []any
	for _, part := range []string{`:1: unknown key "ssh-usr"`, `:2: "none"`, `"scrip"`, `"file"`, `:6: "nowhere"`, `:4: "absent"`, "logging"} {
		want = append(want, MatchError(ContainSubstring(part)))
	}
	g.Expect(found.List).To(HaveExactElements(want...))
	g.Expect(err).To(MatchError(ContainSubstring("Fix cluster.yaml first")))
	g.Expect(found.Cluster).To(HaveField("SSHPort", BeEquivalentTo(22)))
	g.Expect(found.Cluster.Members[0].Aliases).To(ContainElement("db"))
}

func TestAnObstacleOfSeveralNodesIsListedOnce(t *testing.T) {
	o := &Obstacles{hostnames: []string{"n1", "n2", "n10"}}
	for _, text := range []string{
		"c/n1/a.yml:3: n1 cannot reach http://192.0.2.1:2380\nhint: publish it on n1",
		"c/n2/a.yml:4: n2 cannot reach http://192.0.2.2:2380\nhint: publish it on n2",
		"c/n10/a.yml:3: n10 cannot reach http://192.0.2.10:2380",
		"c/n2/a.yml:5: n2 cannot reach http://192.0.2.2:2379",
		"c/n2/a.yml:9: n2 cannot reach http://192.0.2.2:2379",
	} {
		o.Add(errors.New(text))
	}
	const want = "c/n1/a.yml:3: n1 cannot reach http://192.0.2.1:2380 (also on n2 and n10)\nhint: publish it on n1"
	if len(o.List) != 3 || o.List[0].Error() != want {
		t.Errorf("got %v, want three obstacles, the first of them %q", o, want)
	}
}

func TestTheHintNamesEveryMisplacedKey(t *testing.T) {
	_, err := loadWith(t, nil, unit("ExecStart=etcd --config-file /etc/kv.yml")+`-- n1/etc/kv.yml --
advertise-client-urls: https://n1:2379
cert-file: /etc/kv/a.crt
client-cert-auth: true
peer-key-file: /etc/kv/b.key
`)
	const want = "put cert-file, client-cert-auth under the key client-transport-security; put peer-key-file (as key-file) under the key peer-"
	NewWithT(t).Expect(err).To(MatchError(ContainSubstring(want)))
}
