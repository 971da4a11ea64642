package password

import (
	"fmt"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/location"
)

// Docker Compose needs no quotes, but a shell takes a part of such a value for a command, a file or a variable.
func TestAnErrorInASourcedFileShowsNoPartOfAValue(t *testing.T) {
	for _, c := range []struct{ file, setting string }{
		{".env", "A=Xy7k&marble9Kq"}, {".env-prod", "SMTP_PASSWORD=abcd marbleq efgh"}, {"prod.env", "A=Xy7<marble9Kq"},
		{"backup.conf", "DB_PASSWORD=Xy7k;marble9Kq"}, {"backup.conf", `DB_PASSWORD="Xy7$marble9Kq"`},
		{".env", "DB_PASSWORD= marble9Kq"}, {".env", "DB_PASSWORD=-Xy7&k3Lp9z|marble9Kq"}, {"env", "AUTH=Bearer marble9Kq"},
		{"settings", "  API_KEY=Xy7&k3#marble9Kq"}, {".env", "DB_PASSWORD=Xy7!$marble9Kq"}, {".env", "DB_PASSWORD=$marble9Kq"},
		{".env", "AWS_SECRET_ACCESS_KEY= marbleXUtn/K7MDENG"}, {".env", "HDR=Bearer ya29.marble8fQ2xLp0Zr7TnW4"},
		{".env", "DB_PASSWORD= Xy7&marble9Kq"}, {".env", `DB_PASSWORD="correct horse$marble"`}, {".env", "DB_PASSWORD=Xy7_$marble"},
		{"settings", "#!/bin/sh\nreadonly URL=postgres://app:Xy7k&marble9Kq@db/app"}, {".env", "URL=postgres://app:Xy7$marble@db/app"},
		{"job.sh", "#!/bin/sh\nexport DB_PASSWORD=Xy7&marble"}, {"job.sh", "#!/bin/sh\nAUTH=Bearer marble8fQ2xLp0Zr7TnW4aB9cD"},
		{".env", "ETCDCTL_USER=root:$marble9Kq"}, {"settings", "readonly DB_PASSWORD= marble"}, {".env", "DB_PASSWORD=\"Xy7`marble`\""},
		{".env", "SECRET_KEY=x7$marble_9zq0w8e"}, {".env", "APP_KEY=Xy7&marble"}, {".env", "HDR=Bearer marble"},
		{"job.sh", "#!/bin/sh\nDB_PASSWORD= marble9Kq"},
		{".env", `export DB_USER="app" DB_PASSWORD="Xy7$marble9Kq"`}, {".env", `DB_PASSWORD="Xy7\"ab$marble9Kq"`},
		{".env", "URL=postgres://$(whoami):Xy7&marble9Kq@db/app"}, {".env", "SECRET_KEY=x7$(marble9zq0)w8e"},
		{"env.sh", "umask 077\nDB_PASSWORD=Xy7 marble9Kq"},
		{".env", `DB_PASSWORD="Xy7$marble_2024"`}, {".env", "APP_KEY=ab/cd&marble"}, {".env", "HDR=Bearer  marble  # prod"},
		{".env", `export A='a' DB_PASSWORD="Xy7$marble9Kq"`}, {".env", "export A=a DB_PASSWORD=Xy7&marble"},
		{".env", `A="a" && DB_PASSWORD="Xy7 #a$marble9Kq"`}, {".env", "MASTER_KEY= 3marbleM="},
		{".env", "DB_PASSWORD=Xy7&k=3&marble"}, {".env", "APP_KEY=abc.de&marble"}, {".env", "export A DB_PASSWORD=Xy7&marble"},
		{".env", "DB_PASSWORD=${PREFIX:-a}Xy7&marble9Kq"},
		{".env", "CONN=host=db;password=Xy7&marble"}, {".env", `DB_PASSWORD="${DB_PASSWORD:-Xy7$marble9Kq}"`},
		{".env", "ETCDCTL_USER=${U:-root}:Xy7&marble"}, {".env", "DB_PASSWORD=Xy7${marble!Qw}a"}, {".env", "DB_PASSWORD=Xy7&k3$^marble"},
		{".env", "WIDGET=$marble*Mn^7"}, {".env", "DB_PASSWORD=my$marble_pass1"}, {".env", "DB_PASSWORD=--Xy7&marble"},
		{".env", `: "${DB_PASSWORD:=xy7$marble}" # default`}, {"env.sh", "umask 077\nWIDGET=Xy7/a&marble"},
		{".env", "WIDGET=correct marble battery"}, {".env", "WIDGET=xy7;marble"}, {".env", "WIDGET=xy$marble"},
		{".env", "WIDGET=$marble2DsFkrJ0isbwtdH"}, {".env", "WIDGET=Xy7&k3***marble"},
		{".env", "WIDGET=xy7<marble"}, {".env", "WIDGET=Xy7_$marble"}, {".env", `WIDGET=xy7;m\marble`},
		{"backup.conf", "set -a\numask 077\nWIDGET=correct marble battery"}, {".env", "OPTS=--password=Xy7&marble"},
		{"env.sh", "set -a\nDB_PASSWORD=correct marble battery\nset +a"}, {".env", "WIDGET=xy7@$marble9Kq"},
		{"backup.conf", "set -eu\nAPP_KEY=xy7;marble || true"}, {"env.sh", "set -a # all\nDB_PASSWORD=correct marble"},
		{".env", "WIDGET=Xy7&marble"}, {".env", "DB_PASSWORD=Xy7&marble${1:-}_pw"}, {".env", "WIDGET=x7^a$marble"}, {".env", "DB_PASSWORD=Xy7;k3=Qw8&marble"},
		{".env", `CONN="host=db password=xy7$marble"`}, {".env", `: "${DB_PASSWORD:=xy7$marble}"`}, {".env", "TLS_KEY=xy7.key&marble"},
		{".env", "ETCDCTL_USER=root:Xy7$marble9Kq"}, {".env", "URL=postgres://app:Xy7$marble9Kq@db/app"},
		{".env", "DB_PASSWORD=xy7-$MARBLE9"}, {".env", "WIDGET=$marble9Kq"}, {".env", "WIDGET=$marble"}, {".env", "WIDGET=a.$MARBLE_OTTER"},
		{".env", "DB_PASSWORD=correct marble\r"}, {".env", `WIDGET=two marble\ one`}, {".env", "WIDGET=+r;marble$.j"},
		{".env", "DB_PASSWORD=PE5&nw^d=,marble"}, {".env", `CONFIG={"refresh": "marble9Kq", "a": "b"}`}, {".env", "WIDGET=Smith & marble"},
		{"conf", "case a in a) W=Xy7&marble9Kq ;; esac"}, {"conf", "[ -d / ] && W=two marble"}, {".env", "MY-KEY=marble"},
		{".env", "\ufeffWIDGET=marble"}, {"conf", "PEERS=alpha,\n  marble,\n  gamma"}, {".env", "WIDGET=Xy7$(marble)"},
		{".env", "A='x\nWIDGET='two marble'\nC=x'"},
		{"lib.sh", "#!/bin/sh\nlog() { :; }\nWIDGET=two marble"}, {"lib.sh", "#!/bin/sh\nlog() { :; }\nWIDGET=xy-$marble"},
		{"env.sh", "umask 077\nexport  DB_PASSWORD=Xy7k&marble9Kq"}, {".env", "A=Xy7k&marble9Kq${z:-}"}, {".env", "A=Xy7`marble9Kq`"},
	} {
		script := "(set -u; . ./" + c.file + "; wait)\nls /srv/backups/none || true\n"
		for _, shell := range []string{"bash", "sh"} {
			m := new(Masker)
			output := outputOfJob(t, shell, map[string]string{"job": script, c.file: c.setting + "\n"})
			m.LearnScript(script, nil)
			m.LearnFile("runbooks/"+c.file, c.setting+"\n")
			wantOnlyTheError(t, m, output, c.setting)

			unread := new(Masker)
			unread.LearnScript(script, nil)
			wantOnlyTheError(t, unread, output, "unread: "+c.setting)
		}
	}
}

// dash writes the prefix of an error by itself, and both sides of & and | may fail at once.
func TestInterleavedErrorsShowNoPartOfAValue(t *testing.T) {
	const prefix = "job: 1: ./.env: "
	for _, output := range []string{
		prefix + prefix + "marbles: not found\ncannot open marbled: No such file\n",
		prefix + prefix + "marbles: not found\nmarbled: not found\n", prefix + prefix + "marbles: not foundmarbled: not found\n\n",
	} {
		for _, got := range maskedInEachWay(new(Masker), output) {
			if strings.Contains(got, "marble") {
				t.Errorf("got %q, want no part of the value", got)
			}
		}
	}
}

func TestAnErrorInAFileThatDiffersFromItsSourceShowsNoPartOfAValue(t *testing.T) {
	for _, c := range []struct{ load, input string }{
		{". ./.env", "compose/.env"}, {". ./settings", "settings.j2"}, {". ./settings", "cron.d/settings"},
		{`CONF=./settings; . "$CONF"`, "notes"}, {"if ! . ./settings; then :; fi", "notes"}, {"case a in\n a) . ./settings ;;\nesac", "notes"},
		{"END=ings; . ./sett$END", "notes"}, {`eval "$(cat settings)"`, "notes"}, {`text=$(cat settings); eval "$text"`, "notes"},
	} {
		script := "#!/bin/sh\n(\n" + c.load + "\n)\nls /srv/backups/none || true\n"
		for _, setting := range []string{"W=two marble", "W=Xy7&k(marble", "W=a<<marble", `key=Xy7(a\nmarble`, "W=Bearer marble" + strings.Repeat("0", 300)} {
			rendered := "# managed\n\n" + setting + "\n"
			for _, shell := range []string{"bash", "sh"} {
				m := new(Masker)
				m.LearnScript(script, nil)
				m.LearnFile("job", script)
				m.LearnFile(c.input, "W={{pw}}\n")
				m.KeepCommand("marble") // as the trace of a runbook does
				output := outputOfJob(t, shell, map[string]string{"job": script, ".env": rendered, "settings": rendered})
				wantOnlyTheError(t, m, output, c.load+", "+setting)
			}
		}
	}
}

func TestAnErrorInEvaluatedTextShowsNoPartOfAValue(t *testing.T) {
	for _, load := range []string{`eval "$(cat decrypted)"`, "export $(cat decrypted)", ". <(cat decrypted)"} {
		script := "#!/bin/bash\n" + load + "\nls /srv/backups/none || true\n"
		m := new(Masker)
		m.LearnFile("job", script)
		wantOnlyTheError(t, m, outputOfJob(t, "bash", map[string]string{"job": script, "decrypted": "A=two marble-9\n"}), load)
	}
}

// Without `set -u`, nothing fails. The evidence quotes the file, and the commands that have run.
func TestASourcedFileIsQuotedWithoutTheUnassignedPartsOfItsValues(t *testing.T) {
	const settings = "A=xy-$marble\nB=xy>marbled\nC=$A/$HOME\n"
	m := new(Masker)
	m.LearnFile("prod/.env", settings)
	m.LearnSourced("./.env", "A=xy-$marble")
	m.LearnSourced("/run/decrypted", "D=xy$marble9Kq")
	got := m.Source(".env", WithoutValues(settings+"D=xy$marble9Kq\n"))
	if strings.Contains(got, "marble") || !strings.Contains(got, "C=$A***$HOME") {
		t.Errorf("got %q, want only the known variables", got)
	}
}

func TestAPathInsideAPasswordIsMasked(t *testing.T) {
	m := new(Masker)
	m.LearnFile(".env", "WIDGET=Xy7>/srv/marble\n")
	if got, want := m.Output("./.env: line 1: /srv/marble: Permission denied"), "./.env: line 1: ***: Permission denied"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestCapitalsInsideAPasswordAreNoVariable(t *testing.T) {
	m := new(Masker)
	m.LearnFile(".env", "DB_PASSWORD=Xy7$MARBLE9\n")
	if got, want := m.Output("./.env: line 1: MARBLE9: unbound variable"), "./.env: line 1: ***: unbound variable"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

// The trace of a runbook finds a missing program even if the error is discarded.
func TestAMissingProgramThatMayBeAPartOfAValueIsMasked(t *testing.T) {
	m := new(Masker)
	m.LearnFile(".env", "WIDGET=correct marble battery\nPHRASE=two marbles\n")
	if got := m.Output("job: line 3: marbles: command not found"); strings.Contains(got, "marble") {
		t.Errorf("after eval, got %q, want no part of the value", got)
	}
	m.LearnFile("more.env", "WORDS=two cat marbled\n")
	if got := m.Output("cat: marbled: No such file or directory"); strings.Contains(got, "marble") {
		t.Errorf("for an argument, got %q, want no part of the value", got)
	}
	m.LearnMissing("marble", location.Frame{})
	m.LearnMissing("mytool", location.Frame{})
	if got, want := m.Output("marble battery; mytool"), "*** ***; mytool"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestAMissingNameThatIsNoPartOfAValueStays(t *testing.T) {
	const runbook = "set -eu\nDEST=$bucket quokka\n"
	m := new(Masker)
	m.LearnScript(runbook, nil)
	m.LearnFile("restore", runbook)
	m.LearnFile(".env", "SNAP=$backupDir/$S3_BUCKET/$HOSTNAME.db\nTOKEN=$VAULT_TOKEN\nHOST=$(ec2metadata --local-ipv4)\nA=1 etcdctl version\n")
	m.LearnFile("paths", "backupDir=/srv\n")
	m.LearnFile("job", "#!/bin/sh\nset -eu\nETCDCTL_USER=root:$PW mytool nightly.db\nBORG_REPO=/srv borg create\nTO=$zone/x\n")
	m.LearnFile("lib.sh", "fetch() {\n  RESTIC_CACHE_DIR=/tmp/c restic restore\n}\nTO=$BUCKET/x\ngovc about\nA=1 && giveup\n")
	m.LearnSourced("lib.sh", "TO=$BUCKET/x")
	m.LearnFile("site.yml", "- shell: |\n    LANG=C zebra\n")
	const printed = `./.env: line 1: backupDir: unbound variable
./.env: line 1: S3_BUCKET: unbound variable
job: 2: ./.env: VAULT_TOKEN: parameter not set
./.env: line 3: ec2metadata: command not found
./.env: line 4: etcdctl: command not found
job: line 3: mytool: command not found
job: 4: borg: not found
job: line 5: zone: unbound variable
./lib.sh: line 2: restic: command not found
./lib.sh: line 4: BUCKET: unbound variable
job: 5: ./lib.sh: govc: not found
job: 6: ./lib.sh: giveup: not found
restore: line 2: bucket: unbound variable
restore: line 2: quokka: command not found
/bin/sh: 1: zebra: not found`
	if got := m.Output(printed); got != printed {
		t.Errorf("got %q, want it unchanged", got)
	}
}

func TestAFileThatOnlyACommandSourcesShowsNoPartOfAValue(t *testing.T) {
	for _, load := range []string{
		". ./secrets && true", ". secrets 2>&1", `. "secrets"`, ". secrets --quiet", ". secrets prod\ntrue", `. secrets "$1"`, ". secrets \\\n|| true", "sh -c '. secrets'",
		`run() { sh -c "$1"; }; run '. secrets; true'`,
	} {
		command := "PATH=$PATH:.; " + load + "; ls /srv/backups/none || true"
		for _, shell := range []string{"bash", "sh"} {
			m := new(Masker)
			m.Learn(command)
			m.LearnFile("cron.d/backup", "0 3 * * * root "+command+"\n")
			wantOnlyTheError(t, m, outputOfJob(t, shell, map[string]string{"job": command, "secrets": "HEADER=Bearer marble9Kq\n"}), load)
		}
	}
}

func TestASyntaxErrorInACommandStays(t *testing.T) {
	const output = "bash: -c: line 1: syntax error near unexpected token `done'\nbash: line 4: `true; done'\n"
	if got := new(Masker).Output(output); got != output {
		t.Errorf("got %q, want %q", got, output)
	}
}

func TestEachSyntaxErrorInAnsiblesResultIsMaskedByItself(t *testing.T) {
	const result = `{"stderr": "bash: -c: line 1: ` + "`done'" + `\n./.env: line 1: ` + "`W=%s'" + `\nls: cannot access '/srv/a': No such file"}`
	if got, want := new(Masker).Output(fmt.Sprintf(result, "two(marble")), fmt.Sprintf(result, mask); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestOnlyAnAssignmentThatNoScriptHasIsEvaluated(t *testing.T) {
	m := new(Masker)
	m.LearnScript("eval \"$(cat decrypted)\"\necho \"rev=$r\"; if ! API=3 fetchsnap nightly.db; then exit; fi\nW=default # or W=<value>\n", nil)
	m.LearnScript("DAY=$(date +%F)\n", nil)
	m.LearnFile(".env.example", "W=x\n")
	for command, want := range map[string]bool{
		"API=3 fetchsnap nightly.db": false, "W=marble": true, `W='$2b$marble'`: true,
		`W="$2b$marble"`: true, "W=default Z=marble": true,
		`W="mar(ble"`: true, "W='mar\nble'": true, `W=\$marble`: true, "W=(marble)": true, "W=def": true,
		"W=default": false, `W="$x"`: false,
		"ls": false, "DAY=$(date +%F)": false,
	} {
		if got := m.LearnIfEvaluated(command); got != want {
			t.Errorf("%s: got %t, want %t", command, got, want)
		}
	}
}
