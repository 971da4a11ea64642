package password

import "testing"

func TestASourceKeepsItsLinesAndLosesItsSecrets(t *testing.T) {
	const script = "#!/bin/sh\nP=hunter22\nAPI_TOKEN='first\nsecond'\netcdctl --user \"root:$P\" member list\necho hunter22\n"
	const want = "#!/bin/sh\nP=***\nAPI_TOKEN='***\n***'\netcdctl --user \"root:$P\" member list\necho ***\n"
	var m Masker
	m.Learn(script)
	if got := m.Source("s.sh", script); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
	if again := m.Source("s.sh", want); again != want {
		t.Errorf("masked again, it is\n%s", again)
	}
}

func TestASourceLosesTheSecretsThatTheImportOnlyLists(t *testing.T) {
	script := madeUp.Replace(sh + "SECRET=open-door\nretry mysqldump -p'a b' db\ncurl https://store.example/UUID\n")
	const want = sh + "SECRET=***\nretry mysqldump -p'***' db\ncurl https://store.example/***\n"
	if got := new(Masker).Source("s.sh", script); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

func TestATokenIsASecretUnderAHarmlessName(t *testing.T) {
	for value, want := range map[string]bool{
		"RANDOM":                            true,
		"hvs.RANDOM":                        true,
		"https://chat.example/hooks/RANDOM": true,
		"4d42af1432fea5f6":                  false,
		"HEX":                               false,
		"/tmp/tmp.RANDOM/snapshot.db":       false,
		"snapshot-2026-12-31T01-58-26Z.db":  false,
		"m1=https://10.0.0.1:2380,m2=https://10.0.0.2:2380": false,
	} {
		if got := hasToken(madeUp.Replace(value)); got != want {
			t.Errorf("%s: got %t, want %t", value, got, want)
		}
	}
}
