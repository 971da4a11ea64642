package password

import (
	"slices"
	"testing"
)

func TestEverySecretIsEitherMaskedOrReported(t *testing.T) {
	sources := map[string]func(m *Masker, value string){
		".env":     func(m *Masker, value string) { m.LearnFile(".env", "DB_PASSWORD="+value) },
		"hosts":    func(m *Masker, value string) { m.LearnFile("hosts", "db-1 ansible_password="+value) },
		"password": func(m *Masker, value string) { m.LearnFile("password", value+"\n") },
		".pgpass":  func(m *Masker, value string) { m.LearnFile(".pgpass", "db:5432:app:ann:"+value+"\n") },
		"":         func(m *Masker, value string) { m.LearnVariables([]string{"ETCDCTL_USER=ann:" + value}) },
	}
	for value, isCommon := range map[string]bool{
		"root": true, "m1": true, "127": true, "restore": true, "etcd-backup": true, "kv": true,
		"tiger": false, "4711": false, "Winter2024": false,
	} {
		for path, learn := range sources {
			var m Masker
			m.KeepVisible("kv.example")
			learn(&m, value)

			isMasked := m.Known("it is "+value) == "it is "+mask
			isReported := slices.Equal(m.Unmaskable(), []string{path})
			if isMasked == isReported || (isMasked && isCommon && path != "") {
				t.Errorf("%s in %q: masked is %t, and the reported files are %q; want one of both", value, path, isMasked, m.Unmaskable())
			}
		}
	}
}

func TestAnExampleIsNotReportedAsASecret(t *testing.T) {
	var m Masker
	m.Learn("# If etcd requires a password, set ETCDCTL_USER=NAME:PASSWORD.\n")
	m.LearnFile("etcd.env", "DB_PASSWORD="+Redacted+"\n")
	if got := m.Unmaskable(); len(got) > 0 {
		t.Errorf("got the files %q, want none", got)
	}
}
