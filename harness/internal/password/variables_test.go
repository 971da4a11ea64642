package password

import "testing"

func TestTheSecretsOfVariablesAreMasked(t *testing.T) {
	var m Masker
	m.Learn(`etcdctl --user "root:$WORD" member list`)
	m.LearnVariables([]string{
		"REALLY=certainly", "SNAPSHOT=/var/backups/latest.db", "GITHUB_TOKEN=gh1 it's $(x)", "DB_PASSWORD=abc", "WORD=sesame99",
		"STORE=https://ops:tiger123@store.example/a", "ETCDCTL_USER=root:lion4567",
		"SECRET=open-door", "DUMP=mysqldump -pwolf a", madeUp.Replace("URL=https://store.example/UUID"),
	})
	for text, want := range map[string]string{
		"--env 'REALLY=certainly' --env 'SNAPSHOT=/var/backups/latest.db'":          "--env 'REALLY=certainly' --env 'SNAPSHOT=/var/backups/latest.db'",
		"--env 'DB_PASSWORD=abc' --env 'WORD=sesame99'":                             "--env 'DB_PASSWORD=***' --env 'WORD=***'",
		madeUp.Replace("open-door, mysqldump -pwolf a, https://store.example/UUID"): "***, ***, ***",
		"got gh1 it's $(x), sesame99, tiger123 and lion4567":                        "got ***, ***, *** and ***",
	} {
		if got := m.Command(text); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
