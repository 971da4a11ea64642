package password

import (
	"encoding/base64"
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
		if got := m.Known("got " + value + "."); strings.Contains(got, value) && !isOrdinary(unquote.Replace(value)) {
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

		// In a trace, the rest of the line may belong to the value of a leading assignment.
		if variable, _, assigns := strings.Cut(strings.Fields(text)[0], "="); assigns {
			want = variable + "=" + mask
		}
		if got := new(Masker).Text("+ " + text)[2:]; got != want {
			t.Errorf("as trace: got %q, want %q", got, want)
		}
	}
}

func TestSecretsOfAFileAreMaskedInEverySpelling(t *testing.T) {
	for name, c := range map[string]struct{ path, file, marked string }{
		"BOM and CRLF":       {".env", "\ufeffAPI_KEY=open sesame\r\n", "got «open sesame»"},
		"a comment":          {"all.yml", "api_key: marble gate # of the NAS", "got «marble gate», and no marble"},
		"an inventory":       {"hosts", "m1 ansible_become_pass=Winter24 port=22", "«Winter24» port=22"},
		"quoted twice":       {".env", `API_KEY="it's a\$b"`, `+ sh -c 'echo '\''«it'\''\'\'''\''s a$b»'\'''`},
		"by printf %q":       {".env", "API_KEY='a b&c;d'", `«a\ b\&c\;d»`},
		"not ASCII":          {".env", "API_KEY=grüne-Tür", `$'«gr\303\274ne-T\303\274r»' "«gr\u00fcne-T\u00fcr»"`},
		"in a URL":           {".env", "API_KEY=a+b/c=d", "/login?k=«a%2Bb%2Fc%3Dd»"},
		"clipped":            {".env", "API_KEY=marble-gate", "«marbl»… …«-gate» marble"},
		"cut without a mark": {".env", "API_KEY=RANDOM", "a «q7Xk2Lp9V» b «Tb3NwYc6H» c"},
		"the server remains": {".env", "WEBHOOK=https://chat.example/a/b", "https://chat.example/«a/b»: cannot resolve chat.example"},
		"a word":             {".env", "PASSWORD=config", "«config», configuration, kubeconfig"},
		"after an escape":    {".env", "PASSWORD=sesame", "\x1b[1;32m«sesame» a%20«sesame» \\u003c«sesame»"},
		"short":              {".env", "PASSWORD=pw123\nAPI_KEY=x!Kp", "«pw123» «x!Kp» pw1234"},
		"short and ordinary": {".env", "PASSWORD=root\nA_PW=2379\nB_PW=etcd1", "root@etcd1:2379"},
		"a host":             {".env", "PASSWORD=master", "ssh master-1"},
		"a unit":             {".env", "PASSWORD=etcd-backup", "systemctl start etcd-backup"},
		"prose":              {"README.md", "Pass --password string.\npassword should differ", "It should be a string."},
		"an imported file":   {".env", "PASSWORD=REDACTED", "replace REDACTED"},
	} {
		var m Masker
		m.KeepVisible("master-1")
		m.LearnFile(c.path, madeUp.Replace(c.file))
		if got, want := m.Known(unmark.Replace(c.marked)), markedSecret.ReplaceAllString(c.marked, mask); got != want {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
}

func TestASecretIsMaskedInBase64(t *testing.T) {
	for _, value := range []string{"sesame", "Marble-Gate", "a~~~???>>>", "x!Kp"} {
		var m Masker
		m.LearnSetting("PASSWORD", value)
		for _, text := range []string{value, value + "\n", "ann:" + value, "root:" + value, "admin:" + value + "\n"} {
			encoded := base64.StdEncoding.EncodeToString([]byte(text))
			before, after, _ := strings.Cut(m.Known(encoded), mask)
			if hidden := len(encoded) - len(before+after); hidden < len(value)*4/3-1 {
				t.Errorf("%q: got %s, want the whole password masked in %s", text, m.Known(encoded), encoded)
			}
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

func TestATypedAssignmentMayBeAPassword(t *testing.T) {
	for _, marked := range []string{
		"blue=«Sky-7»", "OPEN=«sesame»", "ETCDCTL_API=3", "dir=/var/lib/etcd", "ep=https://m1:2379", "ep=10.0.0.1:2379", "f=snap.db", "id=8e9e05c52164694d",
		"host=db-1", "E=etcdctl", "a=$(date)", "mode=fast restore",
	} {
		var m Masker
		m.KeepVisible("db-1")
		if got, want := m.Typed(unmark.Replace(marked)), markedSecret.ReplaceAllString(marked, mask); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestALongTextIsSearchedAgainWhenItsVariableProvesToBeAPassword(t *testing.T) {
	script := "X=Marble-Gate\n" + strings.Repeat("echo waiting\n", minSearched)
	var m Masker
	if got := m.Command(script); got != script {
		t.Fatalf("got %.40q, want the script unchanged", got)
	}

	m.Learn(`etcdctl --user "root:$X" member list`)
	for range 2 {
		if got := m.Command(script); !strings.HasPrefix(got, "X="+mask+"\n") {
			t.Errorf("got %.40q, want X masked", got)
		}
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
