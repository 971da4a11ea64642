package password

import (
	"slices"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness/internal/system/userdir/memo"
)

// marked are texts with each password between « and ».
var marked = []string{
	// Flags.
	`etcdctl --user root:«pw» get k`,
	`etcdctl --user=root:«p:w» --password=«pw» get a:b`,
	`etcdctl --user "root:«p w»" --password '«p w»' get k`,
	`etcdctl --user root:'«p w»' get k; ls`,
	`etcdctl --user "$NAME":"«pw»" get k`,
	`etcdctl --password '«; pw»' get k`,
	`etcdctl --password «p\ w» get k`,
	"etcdctl --user \\\n  root:«pw» \\\n  get k",
	`etcdctl user add ann --new-user-password «pw»`,
	`etcdctl make-mirror --dest-user r:«pw» --dest-password=«pw» h:2379`,
	`etcdctl --auth-jwt-token «eyJ» get k`,
	`etcdctl -u root:«pw» ls; curl --username root:«pw»`,
	`etcdctl user add ann:«pw»`,
	`etcdctl user add --endpoints localhost:2379 "ann:«p w»"`,
	`etcdctl user add --interactive=false ann:«pw»`,
	`sshpass -p «pw» ssh m1 true; sshpass -p«pw» ssh m2 true`,
	`curl https://root:«p@w»@db-1:2379/health`,
	`curl -uroot:«pw» db-1; curl -k -su root:«pw» db-1`,
	`curl -H "Authorization: «ab.12»" -H 'Authorization: Basic «cm9vdA==»' db-1`,
	`curl -H "Authorization: token «ab.12»" -H 'authorization: Api-Key «cd»' db-1`,
	`etcdctl --user "$(cat /etc/name):«pw»" get k`,
	"FLAGS=(\n  --user\n  root:«pw»\n)",
	`openssl enc -d -pass pass:«pw»; openssl rsa -passin 'pass:«p w»'`,
	`aws configure set aws_secret_access_key «pw»`,
	// Scripts in scripts.
	`firedrill host exec m1 -- sh -c 'etcdctl --user root:«pw» get k'`,
	`sh -c 'etcdctl get k --user root:«pw»' && ls`,
	`ssh m1 "etcdctl --user \"root:«p w»\" get k"`,
	`ssh m1 "sudo sh -c 'etcdctl --password «pw»'"`,
	`ssh m1 'etcdctl --user '\''root:«p w»'\'' get k'`,
	`ssh m1 'etcdctl --password '"'"'«p w»'"'"' get k'`,
	"ssh m1 sh <<'EOF'\netcdctl --user root:«pw» get k\nEOF",
	// Variables.
	`ETCDCTL_PASSWORD=«pw» ETCDCTL_USER=root:«pw» etcdctl get k`,
	`sh -c 'ETCDCTL_PASSWORD=«pw» etcdctl get k'`,
	`export ROOT_PW="«p w»" etcd_pass='«pw»' DIR=/var/lib/etcd`,
	`AUTH="--user root:«pw»"`,
	`PW=«$(cat /etc/pw)» true`,
	`etcdctl --user "${LOGIN:-root:«pw»}" get k`,
	`password = "«pw»"`,
	"X=«pw»\nY=«$X»\netcdctl --user root:«$Y» get k",
	"X=root:«pw»\netcdctl --user \"$X\" get k",
	"X=ann:«pw»\netcdctl user add \"$X\"",
	"X=«${1:-sesame}»\netcdctl --password «$X» get k\necho «sesame»",
	`firedrill run --arg=-eetcd_password=«pw» --set PASSWORD=«pw» --seed 1`,
	`: "${ETCD_PASSWORD:=«p w»}" "${ETCDCTL_USER:=root:«pw»}" "${DIR:-/var}"`,
	`PASSWORD_ROOT=«pw» ETCD_PASS_OLD=«pw» VAULT_TOKEN=«pw» true`,
	// Echoes of set -x.
	`+ etcdctl '--password=«p w»' --user 'root:«it'\''s»' get k`,
	`+ export 'ETCDCTL_USER=root:«p w»'`,
	// Standard input.
	`echo «pw» | etcdctl user add ann --interactive=false`,
	`echo -n "«p w»" | ssh m1 etcdctl --user root get k`,
	"printf '%s\\n' «sesame» «sesame» |\n  etcdctl user passwd ann",
	`echo «pw» | sudo -S systemctl stop etcd`,
	`etcdctl user passwd ann --interactive=false <<< '«pw»'`,
	"etcdctl user add ann <<EOF\n«sesame»\n«sesame»\nEOF",
	"cat <<EOF | etcdctl user add ann --interactive=false\n«pw»\nEOF",
	`echo «pw» | $ETCDCTL --user etcd-admin get k`,
	`echo «pw» | gpg --batch --passphrase-fd 0 -d backup.gpg`,
	// Ansible, Python and JSON.
	`os.environ["ETCDCTL_PASSWORD"] = "«pw»"; env['ETCDCTL_USER']='root:«pw»'`,
	`login(os.environ.get("ETCD_PASSWORD", "«pw»"))`,
	"run([\n  \"etcdctl\",\n  \"--user\",\n  \"root:«pw»\",\n])",
	`PASSWORD   = "«pw»"`,
	`{"password" : "«pw»"}`,
	`environment: {ETCDCTL_API: 3, ETCDCTL_USER: "root:«pw»", ETCDCTL_PASSWORD: «pw»}`,
	"environment:\n  PASSWORD: «pw»",
	"vars:\n  etcd_root_password: «pw»\n  x: '«p w»'\nshell: etcdctl --user root:«{{ x | quote }}» get k",
	"argv:\n  - --user\n  - root:«pw»\n  - get",
	`fatal: {"cmd": ["etcdctl", "--user", "root:«pw»", "--password","«p w»"], "rc": 1}`,
	`Command '['etcdctl', '--password=«pw»', 'get']' returned 1`,
	`curl -d '{"name":"root","password":"«pw»"}' db-1:2379/v3/auth/authenticate`,
	`curl -d "{\"password\": \"«pw»\"}" db-1:2379/v3/auth/authenticate`,
	// No passwords.
	``,
	`etcdctl --user root get a:b`,
	`etcdctl user add ann --no-password --endpoints https://db-1:2379`,
	`etcdctl --user "$LOGIN" --key /pki/client.key get --password`,
	`etcdutl snapshot restore --initial-cluster-token=etcd-1 --initial-cluster m1=https://m1:2380`,
	`PWD=/root PASSWORD_FILE=/etc/pw PASSWORD= PW="" TOKEN=etcd-1 true`,
	`docker run --user 1000:1000 etcd; date -u +%H:%M; systemctl --user start etcd`,
	`echo value | etcdctl put k`,
	`echo "${PASSWORD:-}" "${PASSWORD:?is missing}" "${SSH_USER:-ops}"`,
	"Password: Error: invalid user ID or password: try again\nPASS: restored",
}

var unmark = strings.NewReplacer("«", "", "»", "")

func TestMask(t *testing.T) {
	for _, text := range marked {
		var want strings.Builder
		for i, part := range strings.Split(strings.ReplaceAll(text, "»", "«"), "«") {
			if i%2 == 1 {
				part = mask
			}
			want.WriteString(part)
		}
		got := Mask(unmark.Replace(text))
		if got != want.String() {
			t.Errorf("%s\n got %s\nwant %s", text, got, &want)
		}
		if again := Mask(got); again != got {
			t.Errorf("%s\nmasked twice: got %s, want %s", text, again, got)
		}
	}
}

func TestMaskArgs(t *testing.T) {
	for _, c := range [][2][]string{
		{{"--password", `a 'b" ;c`, "get", "k"}, {"--password", "***", "get", "k"}},
		{{"--user=root:a b", "", "k"}, {"--user=root:***", "", "k"}},
		{{"--password=", "get"}, {"--password=", "get"}},
		{{"env", "ETCDCTL_PASSWORD=a b", "etcdctl"}, {"env", "ETCDCTL_PASSWORD=***", "etcdctl"}},
		{{"sh", "-c", "PW=a etcdctl --user 'root:a b'", "sh"}, {"sh", "-c", "PW=*** etcdctl --user 'root:***'", "sh"}},
	} {
		if got := MaskArgs(c[0]); !slices.Equal(got, c[1]) {
			t.Errorf("%q: got %q, want %q", c[0], got, c[1])
		}
	}
}

func TestMaskerRemembersPasswords(t *testing.T) {
	var m Masker
	m.Learn(`etcdctl --user root:sesame --password "$X" --dest-user root:etcd`)
	m.Output("      --password string   the password\n")
	const output, want = "sesame; etcd string\n+ etcdctl --user root:pw\n", "***; etcd string\n+ etcdctl --user root:***\n"
	if got := m.Output(output); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestACommandKeepsTheVariableThatHoldsItsPassword(t *testing.T) {
	const command = `PW=$(cat /etc/pw); etcdctl --user "root:$PW" --password {{ vault_pw }} get k`
	if got := new(Masker).Command(command); got != command {
		t.Errorf("got %q, want it unchanged", got)
	}
}

func TestAValueInACutHereDocumentIsMasked(t *testing.T) {
	for _, text := range []string{"cat >.env <<EOF\nDB_PASSWORD=sesame", "etcdctl user add ann <<EOF\nsesame\n", "sh <<EOF\nmysqldump -psesame db\n"} {
		for _, got := range []string{new(Masker).Command(text), new(Masker).Source("a.sh", text)} {
			if strings.Contains(got, "sesame") {
				t.Errorf("got %q, want no password", got)
			}
		}
	}
}

func FuzzMaskArgsKeepsEveryArgument(f *testing.F) {
	for _, text := range marked {
		f.Add(unmark.Replace(text), "pw")
	}
	f.Fuzz(func(t *testing.T, first, second string) {
		if got := MaskArgs([]string{first, second}); len(got) != 2 && !strings.Contains(first+second, argQuote) {
			t.Errorf("got %q, want two arguments", got)
		}
	})
}

func TestMaskersWithOneCacheKeepTheirOwnVariables(t *testing.T) {
	const settings = "CHOSEN=plumtree\n"
	cache := new(memo.Cache)
	for _, c := range []struct{ script, want string }{
		{"echo $CHOSEN", settings},
		{`etcdctl --password "$CHOSEN" get key`, "CHOSEN=***\n"},
		{"echo $CHOSEN", settings},
	} {
		m := &Masker{Cache: cache}
		m.Learn(c.script)
		if got := m.Source("settings.env", settings); got != c.want {
			t.Errorf("after %q: got %q, want %q", c.script, got, c.want)
		}
		m.Learn(settings)
		if got := m.Known(settings); got != c.want {
			t.Errorf("after %q and the settings: got %q, want %q", c.script, got, c.want)
		}
	}
}
