package password

import (
	"fmt"
	"strings"
	"testing"
)

// checkMasking fails if a masker shows a secret that Redact replaces: in the file's text, or on its own.
func checkMasking(t *testing.T, path, marked string) {
	t.Helper()
	marked = strings.ReplaceAll(marked, "¿", "")
	text := unmark.Replace(marked)
	var m Masker
	m.LearnFile(path, text)
	for _, found := range markedSecret.FindAllStringSubmatch(marked, -1) {
		value, _, _ := strings.Cut(found[1], "\n")
		if got := m.Known("got " + value + "."); strings.Contains(got, value) && !isOrdinary(value) {
			t.Errorf("after %q: got %q, want it masked", text, got)
		}
		if got := m.Source(path, text); strings.Count(got, value) >= strings.Count(text, value) {
			t.Errorf("got the source %q, want %q masked", got, value)
		}
	}
}

func TestCommandsAreMaskedByTheRulesOfTheImport(t *testing.T) {
	for _, marked := range []string{
		"BOT_TOKEN=«7012:RANDOM» notify", "export PAGER_ROUTING_KEY=«HEX»", "curl https://hooks.example/services/«RANDOM»",
		"curl https://store.example/a?sv=1&sig=«abc%3D»", "curl -H X-Vault-Token:«Sesame» vault", "zip -P «pw» a.zip a", "sudo mysqldump -p«pw» a",
		"password authentication failed", "token: invalid", "token: has expired", "TOKEN=$(cat a)", "etcdctl --key /pki/HEX.key member remove HEX",
	} {
		marked = madeUp.Replace(marked)
		text, want := unmark.Replace(marked), markedSecret.ReplaceAllString(marked, mask)
		for name, got := range map[string]string{"command": Mask(text), "arguments": strings.Join(MaskArgs(strings.Fields(text)), " ")} {
			if got != want {
				t.Errorf("as %s: got %q, want %q", name, got, want)
			}
		}
	}
}

func TestSecretsOfAFileAreMaskedEverywhere(t *testing.T) {
	for name, c := range map[string]struct{ path, file, marked string }{
		"BOM and CRLF":       {".env", "\ufeffAPI_KEY=open sesame\r\n", "got «open sesame»"},
		"a comment":          {"all.yml", "api_key: marble gate # of the NAS", "got «marble gate», and no marble"},
		"an inventory":       {"hosts", "m1 ansible_become_pass=Winter24 port=22", "«Winter24» port=22"},
		"the server remains": {".env", "WEBHOOK=https://chat.example/a/b", "https://chat.example/«a/b»: cannot resolve chat.example"},
		"a word":             {".env", "PASSWORD=config", "«config», configuration, kubeconfig"},
		"short and ordinary": {".env", "PASSWORD=root\nA_PW=2379\nB_PW=etcd1", "root@etcd1:2379"},
		"a host":             {".env", "PASSWORD=master", "ssh master-1"},
		"a unit":             {".env", "PASSWORD=etcd-backup", "systemctl start etcd-backup"},
		"prose":              {"README.md", "Pass --password string.\npassword should differ", "It should be a string."},
		"an imported file":   {".env", "PASSWORD=REDACTED", "replace REDACTED"},
	} {
		var m Masker
		m.Visible = []string{"master-1"}
		m.LearnFile(c.path, madeUp.Replace(c.file))
		if got, want := m.Known(unmark.Replace(c.marked)), markedSecret.ReplaceAllString(c.marked, mask); got != want {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
}

func TestTheLastOfManySecretsIsMasked(t *testing.T) {
	var file strings.Builder
	for i := range 2 * maxVariables {
		fmt.Fprintf(&file, "A%d_API_KEY=%04d-Sesame\n", i, i)
	}
	var m Masker
	m.LearnFile(".env", file.String())
	if got := m.Known("1999-Sesame"); got != mask {
		t.Errorf("got %q, want %q", got, mask)
	}
}

// An import only warns of such a token, because it may be an ID. A drill masks it.
func TestATokenInAnyURLOfAFileIsMasked(t *testing.T) {
	for url, marked := range map[string]string{
		"https://store.example/shares/RANDOM/etcd.db":    "no such share: «RANDOM»",
		"https://store.example/etcd.db?share=HEX":        "no such share: «HEX»",
		"https://store.example/members/8e9e05c52164694d": "no such member: 8e9e05c52164694d",
	} {
		var m Masker
		m.LearnFile("backup.sh", "curl "+madeUp.Replace(url)+"\n")
		marked = madeUp.Replace(marked)
		if got, want := m.Known(unmark.Replace(marked)), markedSecret.ReplaceAllString(marked, mask); got != want {
			t.Errorf("after %s: got %q, want %q", url, got, want)
		}
	}
}
