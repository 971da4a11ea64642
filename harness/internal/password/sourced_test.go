package password

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness/internal/wire/clip"
)

// A backup job, and a script behind ssh, run without a trace. Only their output shows what they have sourced.
func TestSetXShowsNoValueOfASourcedFile(t *testing.T) {
	const settings = `PLAIN=marble
PIN=98
export EXPORTED="marble $PLAIN" SECOND=marble
WORDS='marble ls'
: "${DEFAULT:=marble}"
COMPUTED=$(cat value)
FETCHED=$(sed '' value)
API_TOKEN=$(head value)
AFTER_BREAK=$(echo; head value)
: "${ENCODED:=marble==}"
: "${READ:=$(cat value)}"
LINES='marble one

+marble two
{
  "id": "marble three"
}'
QUOTED="{
  \"marble\": \"$PLAIN\"
marble's"
COPY=$LINES
# OPTIONS=none disables TLS
usage() { echo "OPTIONS=--cacert FILE sets the CA"; }
OPTIONS="--cacert /etc/ca.pem
marble"
SECOND_LINE="x
$PLAIN"
BEFORE_PROGRAM="$PLAIN ls"
: "${LINES:?}" "${TWO:=marble
marble}"
test "$LINES"
[ -n "$PLAIN" ] || exit
[ "$COMPUTED" != none ] || exit
[ ! -z "$LINES" ] || exit
test "$EXPORTED" != none
test -n "$PLAIN"
[ -z "${BASH_VERSION-}" ] || { [[ -n $PLAIN ]] && [[ $LINES != none ]]; }
FIRST=one SECOND='marble one
marble'
DIR=/srv/backups
`
	for _, shell := range []string{"bash", "sh"} {
		for _, prompt := range []string{
			"", `PS4='+ ${LINENO:-1}: '`, `PS4='${LINENO:-1}: '`, `export PS4="[$0] "`, `PS4='>'`, `PS4=--`, `PS4='line${LINENO:-1}'`,
			`PS4='+$0:${LINENO:-1}:${FUNCNAME-}: '`, `PS4='$0: '`,
			`PS4='[$$] '`, `PS4='[\d \t] '`, `PS4="$(date) "`, `PS4='++ '`, `tag='[backup job]'; PS4="$tag "`, `tag='[a job] '; PS4=$tag`,
			`PS4="[$(date +%F_%T)] "`, `PS4='${BOLD:-}[$0]${RESET:-} '`, `PS4="$(basename $0):1: "`, `PS4="$(echo a job) > "`,
			`PS4='+($0:${LINENO:-1}): ${FUNCNAME:+${FUNCNAME}(): }'`, `PS4="$(date "+%F %T") | "`, `PS4='\[\e[33m\]+ \[\e[0m\]'`, "PS4='\n> '",
			`PS4='$(uname) '`, `run=backup-$(date +%F); PS4='[$run] '`, `run=backup-$(date +%F); PS4='$run '`,
			`PS4='» '`, `step=1; PS4='[$step] '; : $((step += 1))`,
		} {
			script := prompt + "\nset -x\n. ./settings\nls --color=never -d $DIR/none || true\n"
			output := outputOfJob(t, shell, map[string]string{"job": script, "settings": settings, "value": "marble\nmarble"})

			m := new(Masker)
			m.LearnFile("settings", settings)
			m.LearnScript(script, nil)
			for _, got := range maskedInEachWay(m, output) {
				if strings.Contains(got, "marble") || strings.Contains(got, "=98") || !strings.Contains(got, "PLAIN=***") {
					t.Errorf("%s, %s: got\n%s\nwant the names without their values", shell, prompt, got)
				}
				if strings.Count(got, "/srv/backups/none") != 2 {
					t.Errorf("%s, %s: got\n%s\nwant the path in the command that uses it, and in its error", shell, prompt, got)
				}
			}
		}
	}
}

// A file may be rendered from a template, or fetched from a secret store, so the drill has never read it.
func TestSetXShowsNoValueOfAFileThatIsCreatedOnTheHost(t *testing.T) {
	const settings = `set +a
# *** settings ***
CONFIG='marble: [ 1 ]
marble: two'
NUMBERED='1
marble'
BANNER='*** notice ***
marble'
WORDS="'marble'
marble"
BEFORE_PROGRAM='marble cat
marble'
BEFORE_PATH='marble /etc/ca.pem
marble'
DB_PASSWORD='first-line
marble'
AFTER_BREAK='
marble'
QUOTES="a 'marble
marble' b
marble"
`
	const usesValues = `: "${CONFIG:?}"
test none != "$CONFIG"
[ none != "$CONFIG" ]
export PATH COPY="$CONFIG"
CONFIG=none "$PWD/upload"
`
	for _, shell := range []string{"bash", "sh"} {
		for _, start := range []string{"set -x; . ./settings", ". ./verbose", ". ./settings; set -x", `set -x; eval "$(cat settings)"`} {
			script := start + "\n" + usesValues
			output := outputOfJob(t, shell, map[string]string{
				"job": script, "settings": settings, "verbose": "set -x\n" + settings, "upload": "#!/bin/sh\necho access denied\n",
			})

			m := new(Masker)
			m.LearnFile("settings.j2", "export CONFIG={{config}}\nDB_PASSWORD={{password}}\n")
			m.LearnFile("job", script)
			for _, got := range maskedInEachWay(m, output) {
				if strings.Contains(got, "marble") || !strings.Contains(got, "access denied") {
					t.Errorf("%s, %s: got\n%s\nwant the program's output, and no value", shell, start, got)
				}
			}
		}
	}
}

// dash prints a value without quotes, so its later lines may look like any other output.
func TestNoLineOfAValueEndsTheMasking(t *testing.T) {
	values := map[string]string{
		"a prompt":                "one\n+ marble\nmarble",
		"a prompt of bash":        "one\n++ marble=x\nmarble",
		"a command of the script": "one\n+ ls /srv/backups/none\nmarble",
		"a program on its line":   "one ls\nmarble",
		"an error of the shell":   "one\njob: 80: marble\nmarble",
		"many lines":              strings.Repeat("marble\n", 1100) + "marble",
		"the mask":                "***\nmarble",
		"the end of a test":       "one ]\nmarble",
	}
	const script = "set -x\n. ./settings\n[ -n \"$A\" ]\nA=other ls /srv/backups/none || true\n"
	for _, shell := range []string{"bash", "sh"} {
		for name, value := range values {
			for _, settings := range []string{"A='" + value + "'\n", "A=$(cat value)\n"} {
				output := outputOfJob(t, shell, map[string]string{"job": script, "settings": settings, "value": value})
				for _, isRead := range []bool{true, false} {
					m := new(Masker)
					m.LearnScript(script, nil)
					if isRead {
						m.LearnFile("settings", settings)
						m.LearnFile("value", value)
					}
					wantOnlyTheError(t, m, output, shell+", "+name)
				}
			}
		}
	}
}

// wantOnlyTheError checks that the masked output has the error of `ls /srv/backups/none`, and not the word marble.
func wantOnlyTheError(t *testing.T, m *Masker, output, name string) {
	t.Helper()
	for _, got := range maskedInEachWay(m, output) {
		if strings.Contains(strings.ToLower(got), "marble") || !strings.Contains(got, "'/srv/backups/none': No such file or directory") {
			t.Errorf("%s: got\n%.2000s\nwant the error, and no value", name, got)
			return
		}
	}
}

func TestSetXShowsNoValueInTheOutputOfAnotherProgram(t *testing.T) {
	const script = "set -x\n. ./settings\nls /srv/backups/none || true\n"
	for _, shell := range []string{"bash", "sh"} {
		output := outputOfJob(t, shell, map[string]string{"job": script, "settings": "A=marble\nB='one\nmarble'\n"})
		lines := strings.Split(strings.TrimSpace(output), "\n")
		result, err := json.Marshal(map[string]any{"stderr": output, "stderr_lines": lines})
		if err != nil {
			t.Fatal(err)
		}

		for name, relayed := range map[string]string{
			"pdsh":       "m1: " + strings.Join(lines, "\nm1: "),
			"journalctl": "Jan 04 10:00:00 m1 job[42]: " + strings.Join(lines, "\nJan 04 10:00:00 m1 job[42]: "),
			"indented":   "  " + strings.Join(lines, "\n  "),
			"Ansible":    "fatal: [m1]: FAILED! => " + string(result),
		} {
			m := new(Masker)
			m.LearnScript(script, nil)
			wantOnlyTheError(t, m, relayed, shell+", "+name)
		}
	}
}

func TestAnAssignmentOfASourcedFileNeedsNoKnownPrompt(t *testing.T) {
	settings := `#!/bin/sh
A=marble.heron.42
JSON='{"id":"one\nmarble"}'
# OLD=marble-1
: "${DEFAULT:=marble-2}"
export PROXY="" AFTER_EMPTY=marble-3 "QUOTED=marble-4"
HOST=prod.db.marble.internal # was HOST=marble-5
[ -z "${ZSH_VERSION-}" ] || eval 'here=${(%):-%x}'
[ -n "${PATH-}" ] && LONG="a.marble` + strings.Repeat("0", 300) + `.b"
SUFFIX=$(echo a)-$DEFAULT:"marble-6"
export FALLBACK=${FALLBACK:-marble-7}
case prod in prod) BY_CASE=marble-9 ;; esac
false || { IN_GROUP=marble-10; }
ENCODED='abcdefgh
marbleOQ=='
JOINED="abcdefgh-"\
"marble-8"
INI='
[default]
'
DIR=/srv/backups
export B='
marble'
`
	for _, shell := range []string{"bash", "sh"} {
		for _, start := range []string{
			". ./unread; set -x; . ./settings",
			`set -v; . "$(dirname "$0")/settings"`,
			`load() { . "$1"; cat "$1"; }; load ./settings`,
			"printf Loading; set -x; . ./settings",
			"set -a; . ./settings; env",
		} {
			script := start + "\nls $DIR/none || true\n"
			output := outputOfJob(t, shell, map[string]string{"job": script, "settings": settings, "unread": "PS4='[job] '\n"})

			m := new(Masker)
			m.LearnFile("etc/settings", settings)
			m.LearnFile("deploy", "#!/bin/sh\ndocker run -e A=marble.heron.42 app\n")
			m.LearnScript(script, nil)
			wantOnlyTheError(t, m, output, shell+", "+start)
			for line := range strings.Lines(output) { // without the help of an earlier value that has several lines
				if got := m.Output(line); strings.Contains(line, "=marble") && strings.Contains(got, "marble") {
					t.Errorf("%s, %s: got %q, want no value", shell, start, got)
				}
			}
		}
	}
}

func TestAClippedOutputShowsNoPartOfAValue(t *testing.T) {
	settings := "KEY='" + strings.Repeat("marble marble\n", minClipped/10) + "'\n"
	script := "seq 10000\nset -eu -x\n. ./settings\nls /srv/backups/none || true\n"
	output := clip.Clip{Most: minClipped / 2}
	_, _ = io.WriteString(&output, outputOfJob(t, "sh", map[string]string{"job": script, "settings": settings}))
	kept, _ := output.Kept()

	m := new(Masker)
	m.LearnScript(script, nil)
	if got := m.Output(string(kept)); strings.Contains(got, "marble") || !strings.Contains(got, "No such file") {
		t.Errorf("got a text that ends with %q, want the error, and no value", got[len(got)-200:])
	}
}

func TestSetVShowsNoHereDocumentThatIsAssigned(t *testing.T) {
	const script = "set -o nounset -v\n. ./settings\nls /srv/backups/none || true\n"
	for _, settings := range []string{"read -r A <<EOF\nmarble\nEOF\n", "A=$(cat <<EOF\nmarble\nEOF\n)\n"} {
		for _, shell := range []string{"bash", "sh"} {
			m := new(Masker)
			m.LearnScript(script, nil)
			wantOnlyTheError(t, m, outputOfJob(t, shell, map[string]string{"job": script, "settings": settings}), shell)
		}
	}
}

func TestTheLaterLinesOfAValueKeepNoPathAddressOrNumber(t *testing.T) {
	const value = "one\npin 4821\nhost 10.9.8.7\nfile /srv/marble9Kq/x\nthe old secret\n+ cat 4821 10.9.8.7\non error: 10.9.8.7 4821\nport: 417\n\"failed\": 417"
	const script = "set -x\n. ./settings\nls /srv/backups/none || true\n"
	for _, shell := range []string{"bash", "sh"} {
		for _, settings := range []string{"A='" + value + "'\n", "A=$(cat value)\n"} {
			output := outputOfJob(t, shell, map[string]string{"job": script, "settings": settings, "value": value})
			m := new(Masker)
			m.LearnScript(script, nil)
			m.LearnFile("settings", settings)
			wantOnlyTheError(t, m, output, shell)
			for _, got := range maskedInEachWay(m, output) {
				if part := regexp.MustCompile(`4821|10\.9|secret|host|417`).FindString(got); part != "" {
					t.Errorf("%s: got\n%s\nwant no %q", shell, got, part)
				}
			}
		}
	}
}

func TestAComputedValueNeedsNoKnownPrompt(t *testing.T) {
	const settings = "GADGET=$(cat value)\n"
	for _, shell := range []string{"bash", "sh"} {
		for _, start := range []string{
			". ./prompt; set -x; . ./settings", ". ./prompt; set -x; . ./default", ". ./prompt; . ./tracing; . ./settings",
			"set -a; . ./settings; env",
		} {
			for _, prompt := range []string{"trace> ", "", ">", "[$$]", "$0: ", "[pid=$$] ", "(at 1 pid=$$) "} {
				script := start + "\n: $GADGET\nls /srv/backups/none || true\n"
				output := outputOfJob(t, shell, map[string]string{
					"job": script, "prompt": "PS4='" + prompt + "'\n", "tracing": "set -x\n", "settings": settings,
					"default": ": ${GADGET:=$(cat value)}\n", "value": "marble\nmarble",
				})
				for _, isRead := range []bool{true, false} {
					m := new(Masker)
					m.LearnScript(script, nil)
					if isRead {
						m.LearnFile("settings", settings)
					}
					wantOnlyTheError(t, m, output, fmt.Sprint(shell, ", ", start, ", ", prompt))
				}
			}
		}
	}
}

func TestAnUnreadFileMayTraceItsOwnValues(t *testing.T) {
	const script = ". ./settings\nls /srv/backups/none || echo using bucket=none\n"
	for _, shell := range []string{"bash", "sh"} {
		for _, prompt := range []string{"trace> ", ">", "[$$] >> ", "job# ", "» ", "==> ", "$ ", "root@m1:~# ", "% ", "$(date) > ", "$(date)> "} {
			for _, setting := range []string{
				"bucket=marble", "export Bucket=marble", "config='[default]\nmarble'", ": ${bucket:=marble}", "[ -n marble ]",
				"[ ! -z marble ]", "[ marble != none ]",
			} {
				settings := "PS4='" + prompt + "'\nset -x\n" + setting + "\n"
				m := new(Masker)
				m.LearnScript(script, nil)
				wantOnlyTheError(t, m, outputOfJob(t, shell, map[string]string{"job": script, "settings": settings}), shell+", "+settings)
			}
		}
	}
}

func TestNoPartOfADefaultIsTakenForANameOrAPrompt(t *testing.T) {
	const script = ". ./prompt; set -x; . ./settings\nls /srv/backups/none || true\n"
	for _, shell := range []string{"bash", "sh"} {
		for _, prompt := range []string{"", "$0: ", "[$$] ", "(pid=$$) "} {
			for _, value := range []string{"q8ZkT3vXw1marble0=", "marble7>k3=z"} {
				output := outputOfJob(t, shell, map[string]string{
					"job": script, "prompt": "PS4='" + prompt + "'\n", "settings": `: "${SEAL:=` + value + `}"`,
				})
				m := new(Masker)
				m.LearnScript(script, nil)
				wantOnlyTheError(t, m, output, shell+", "+prompt+", "+value)
			}
		}
	}
}

func TestAKnownLineOfAValueIsMaskedEvenIfItReadsLikeAnError(t *testing.T) {
	const script = "set -x\n. ./settings\n[ -n \"$A\" ]\nls /srv/backups/none || true\n"
	const settings = "A='one\n/srv/marble/x: No such file or directory\nerror: the key is 417'; export A # a note\n"
	for _, shell := range []string{"bash", "sh"} {
		output := outputOfJob(t, shell, map[string]string{"job": script, "settings": settings})
		m := new(Masker)
		m.LearnScript(script, nil)
		m.LearnFile("settings", settings)
		for _, printed := range []string{output, strings.ReplaceAll(output, "\n", "\nm1: ")} {
			wantOnlyTheError(t, m, printed, shell)
			if got := m.Output(printed); strings.Contains(got, "417") {
				t.Errorf("%s: got\n%s\nwant no value", shell, got)
			}
		}
	}
}

func TestSetXShowsNoValueThatASubstitutionPrints(t *testing.T) {
	for _, shell := range []string{"bash", "sh"} {
		for _, files := range []struct{ script, settings string }{
			{script: "set -x"},
			{script: "PS4='[$0] '; set -x"},
			{script: ". ./prompt; set -x"},
			{settings: "set -x"},
			{settings: "PS4='trace> '; set -x"},
		} {
			for _, value := range []string{"$(echo marble | cat)", "$(printf %s 'one\nmarble')", "`command echo marble`"} {
				script := files.script + "\n. ./settings\nls /srv/backups/none || true\n"
				settings := "#!/bin/sh\n" + files.settings + "\nSEAL=" + value + "\n"
				output := outputOfJob(t, shell, map[string]string{"job": script, "settings": settings, "prompt": "PS4='DEBUG '\n"})
				for _, isRead := range []bool{true, false} {
					m := new(Masker)
					m.LearnScript(script, nil)
					if isRead {
						m.LearnFile("settings", settings)
					}
					wantOnlyTheError(t, m, output, fmt.Sprint(shell, ", ", files, ", ", value))
				}
			}
		}
	}
}

// dash writes a trace word by word, and the commands of a pipeline run at the same time.
func TestTheMixedTracesOfAPipelineShowNoValue(t *testing.T) {
	const failure = "ls: cannot access '/srv/backups/none': No such file or directory\n"
	for _, trace := range []string{
		"+ echo marble+ \nbase64 -d\n", "+ base64 -d+ \necho marble\n", "+ + echobase64 marble -d\n\n", "+ + + cat\nbase64echo marble -d\n\n",
	} {
		m := new(Masker)
		m.LearnScript("set -x\n. ./settings\n", nil)
		m.LearnFile("settings", "SEAL=$(echo marble | base64 -d | cat)\n")
		wantOnlyTheError(t, m, trace+failure, trace)
	}
}

func TestALineThatIsOnlyLikeTheTraceOfEchoStays(t *testing.T) {
	for _, script := range []string{"", "set -x\n", "PS4='> '; set -x\n"} {
		for _, line := range []string{
			"+ ssh m1 'etcdctl member list || echo down'",
			"+ ssh techops@m1 etcdctl member list",
			"==> uploading to techops-backups",
			"2027-01-05 kept 7 daily + 4 weekly + 12 monthly",
			"TASK [echo the status] ****",
			"job: line 3: echo: write error: No space left on device",
		} {
			m := new(Masker)
			m.LearnScript(script+". ./unread\n", nil)
			output := line + "\n8e9e05c52164694d, started, quokka\n"
			if got := m.Output(output); got != output {
				t.Errorf("%q: got %q, want %q", script, got, output)
			}
		}
	}
}

func TestNothingIsTakenForTheTraceOfEchoIfNoScriptTraces(t *testing.T) {
	m := new(Masker)
	m.LearnScript(". ./settings\n", nil)
	m.LearnFile("settings", "DIR=/srv/backups\n")
	for _, text := range []string{"echo 'unit: quokka' | tee /etc/unit\n", "kept: + 7 daily + 4 weekly\n"} {
		if asOutput, asText := m.Output(text), m.Text(text); asOutput != text || asText != text {
			t.Errorf("got %q and %q, want %q", asOutput, asText, text)
		}
	}
}

func TestSetVShowsNoValueOfAnUnreadFile(t *testing.T) {
	const script = "set -v\n. ./.env\nls /srv/backups/none || true\n"
	m := new(Masker)
	m.LearnScript(script, nil)
	m.LearnFile("compose/.env", "TAG=3\n")
	wantOnlyTheError(t, m, outputOfJob(t, "bash", map[string]string{"job": script, ".env": "bucket=marble\n"}), "bash")
}

func TestEnvShowsNoValueOfAFileWithAKnownName(t *testing.T) {
	const script = "set -a\n. ./.env\nenv | grep GADGET\ntrue docker run -e GADGET=\"$GADGET\"\nls /srv/backups/none || true\n"
	m := new(Masker)
	m.LearnScript(script, nil)
	m.LearnFile("compose/.env", "TAG=3\n")
	wantOnlyTheError(t, m, outputOfJob(t, "bash", map[string]string{"job": script, ".env": "GADGET=marble\n"}), "bash")
}

func TestEnvShowsNoValueWhoseNameIsOnlyLikeASettingOfEtcd(t *testing.T) {
	const script = "set -a\n. ./settings\nenv | grep ETCD\nls /srv/backups/none || true\n"
	for _, name := range []string{"ETCD_BACKUP_KEY", "ETCD_BUCKET"} {
		m := new(Masker)
		m.LearnScript(script, nil)
		wantOnlyTheError(t, m, outputOfJob(t, "bash", map[string]string{"job": script, "settings": name + "=marble\n"}), name)
	}
}

func TestSetXShowsNoLineOfADocument(t *testing.T) {
	const value = "{\n  \"ip\": \"10.4.2.17\",\n  \"host\": \"orders.db.marble.internal\"\n}"
	output := outputOfJob(t, "sh", map[string]string{"job": "set -x; . ./settings", "settings": "A=$(cat value)\n", "value": value})
	for _, got := range maskedInEachWay(new(Masker), output) {
		if strings.Contains(got, "10.4") || strings.Contains(got, "marble") {
			t.Errorf("got\n%s\nwant no value", got)
		}
	}
}

func TestTheVariablesOfALibraryHideNoMessage(t *testing.T) {
	m := new(Masker)
	m.LearnFile("lib.sh", `log() { local level=$1 msg="failed to restore $1\n"; }; rc=0; status=$rc; dir=$(dirname "$0")`)
	m.LearnFile("override.conf", "[Service]\nExecStart=/usr/bin/etcd --name ProdEtcd01\n")
	m.LearnFile("limits.conf", "[Service] # a note\nExecStart=/usr/bin/etcd --name ProdEtcd01\n")
	m.LearnFile("supervisord.conf", "[program:etcd]\ncommand=/usr/bin/etcd --name ProdEtcd01\n")
	m.LearnFile("etcd.service", "[Service]\nRestart=on-failure\n")
	m.LearnFile("restore", "DATA_DIR=/var/lib/etcd # don't change\nport=2379; printf 'done\\n'\nout=$(ssh m1 '\nls')\n")
	m.LearnFile("settings", "CLUSTER=\"m1=https://10.0.0.1:2380,\\\nm2=https://10.0.0.2:2380\"\nmembers=(\n  alpha\n)\nhost=$1-etcd\n")
	m.LearnFile("etcd.env", "ETCD_OPTS=--name a --auto-compaction-mode periodic\n")
	m.LearnFile("README.md", "Look for code=exited, status=203/EXEC.\nRESTIC_PASSWORD=... restic restore\n")
	m.LearnFile("wrapper", "#!/bin/sh\nETCDCTL_API=3 ./etcd-restore.sh backup7\n")
	m.LearnFile("environment", "no_proxy=localhost, 127.0.0.1\nSSH_OPTS=-q -l deploy\n")
	m.LearnFile("fstab", "LABEL=data /data ext4 noatime 0 2\n")
	m.LearnFile("hosts.env", "SSH_USER=core@$node1\nPASS=0;FAILED=$((1))\nDEST=$S3Bucket/x\n")
	m.LearnFile("s3.env", `AUTH_HEADER="Authorization: Bearer $API_TOKEN"
S3_KEY=etcd-$CLUSTER_NAME.db
RESTIC_PASSWORD=$PW restic snapshots
A=1 python311
A=1 sshtool --password=$PW
A=1&&sshtool
OPTS="Bucket=$bucket,Region=$region"
JAVA_OPTS=-Xmx$HEAPSIZE
GLOB=snap$DATESTAMP*.db
DEST=$EtcdS3BucketName
SECRET=etcd$ENV_SUFFIX
NAME=etcd1$HOSTNAME
TLS_KEY=./Certs/$HOSTNAME.key sshtool
SSH_KEY=server.key sshtool
DEST=${T:-x}$S3Bucket
SSH_KEY=../keys/id_ed25519 sshtool
OPTS="user=a password=b" sshtool
API_TOKEN=$A$TOKEN_2,$Node_2
API_TOKEN=tok-$(vaultctl get) || giveup
SSH_KEY=/root/id_ed25519 && mytool
CHAT_TOKEN=etcd-$CLUSTER_1-$node_1-$TF_VAR_db1_password
DESC=Basic nightly backup
AUTH_FLAGS=-v --endpoints https://10.0.0.9:2379
`)
	m.LearnFile("job.sh", "#!/bin/sh\nRESTIC_PASSWORD=\"$PW\" restic backup etcd$today.db\nTOKEN=etcd-$runid-`uuidgen`\n")
	m.LearnFile("login.env", "ETCDCTL_USER=root:$(sudo vaultctl kv get kv/etcd)\n")
	m.LearnScript("./restore.sh -v", nil)
	m.LearnFile("backup.sh", "opts=(--cacert ca.pem\n  --cert c.pem)\nRESTIC_PASSWORD=$PW restic restore\nborg list\n")
	m.LearnFile(".env", "PASSWORD=${ETCD_PASSWORD:?set ETCD_PASSWORD first}\nSNAP=/srv/etcd$backup_date.db\nTOKEN=$VAULT_TOKEN\nETCDCTL_USER=root:$ROOT_PW\nTO=$S3_BUCKET/$node1_dir\n")
	m.LearnScript(". ./lib.sh\nssh -x m1\nprintf 'snapshot=%s\\n' s.db\necho \"rc=\"\necho \"done\"\n", nil)
	output := strings.Repeat("-\n", minClipped) + `+ added member infra3
unknown flag: --auto-compaction-mode
ProdEtcd01 region HEAPSIZE DATESTAMP EtcdS3BucketName
ENV_SUFFIX HOSTNAME sshtool TOKEN_2 Node_2 giveup mytool CLUSTER_1 node_1 TF_VAR_db1_password nightly
today runid uuidgen vaultctl API_TOKEN CLUSTER_NAME python311 https://10.0.0.9:2379
ext4 noatime node1 FAILED=1 S3Bucket restic ROOT_PW S3_BUCKET node1_dir ETCD_PASSWORD backup_date VAULT_TOKEN ./etcd-restore.sh backup7 127.0.0.1 deploy
{"cmd": "printf -v now %s 1", "stderr": "yq4: command not found"}
level=fatal msg="failed to connect: quokka" dir=zebra
rc=0 status=200/CHDIR Restart=on-failure
snapshot=s.db
rc=
out=
members=
borg: command not found
host=n7-etcd lookup zebra-etcd: no such host
port=2379
DATA_DIR=/var/lib/etcd
+    - --initial-cluster=m1=https://m1:2380
read -r a b <<< "$x"
member 8e9e05c52164694d has already been bootstrapped`
	if got := m.Output(output); got != output {
		t.Errorf("got %q, want it unchanged", strings.TrimLeft(got, "-\n"))
	}
}

func TestAnErrorAfterAValueStaysWhateverItsFormIs(t *testing.T) {
	m := new(Masker)
	m.LearnScript("UNITS=(\n  etcd.service\n)\nIGNORE=(\n  'command not found'\n)\nssh m1 ls /mnt/backup\n", nil)
	m.LearnFile(".env", "NOTE='etcd backup\nBackups must be kept for 7 days\ncontext deadline exceeded'\n")
	for _, message := range []string{
		"/mnt/backup is not a mountpoint",
		"Connection to m1 closed by remote host.",
		"Job for etcd.service failed",
		"ls: command not found",
		"sh: 7: jq: not found",
		"Error: context deadline exceeded",
	} {
		if got, want := m.Output("+ B=one\n"+message), "+ B=***\n"+message; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestFilesAndUnitsStayInAnErrorAfterAValue(t *testing.T) {
	for _, message := range []string{
		"cp: cannot stat '/srv/backups/etcd-20270104T120000Z.tar.gz': No such file or directory",
		"Error: stat snapshot-20270104.db: no such file or directory",
		"Unit mnt-nfs.mount not found.",
	} {
		if got, want := new(Masker).Output("+ B=one\n"+message), "+ B=***\n"+message; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestAPrintedSettingHasNoWordOfItsValue(t *testing.T) {
	for _, setting := range []string{
		"HEADER='Basic marbleXNlcg=='", "DB_PASSWORD='Xy7;marble9Kq2=Qz'", "NOTIFY=pbul://o.marble", `A="${A:-"Splunk marble"}"`,
		"A=`echo marble`", "true&&A=marble", "for i in 1; do A=marble; done", "DB_PASSWORD=grafana\ngrafana_id=marble",
		"HOOKS=(\"$(hostname)\"\n  marble\n)", "A=\\\nmarble", "A=(\n  -r 3 # (seconds)\n  $(hostname)\n  marble\n)",
		"read -r A <<< marble", "printf -v A %s marble", "A=(\n  a # 1) first\n  marble\n)", "A=$(\n  echo marble\n)",
	} {
		m := new(Masker)
		m.LearnScript("set -v", nil)
		m.LearnFile(".env", setting+"\n")
		for _, printed := range []string{setting, strings.ReplaceAll(setting, "'", ""), "Loading..." + setting, ".env:1:" + setting} {
			if got := m.Output(printed); strings.Contains(got, "marble") {
				t.Errorf("got %q, want no value", got)
			}
		}
	}
}

func TestOrdinaryOutputStays(t *testing.T) {
	const always = `TASK [etcd : Stop etcd]
changed: [m1] => (item=quokka)
m1                         : ok=2    changed=1
"ClusterID" : 11457395471838592
Backup file : /b/s.db
ActiveState=activating
    - --data-dir=/var/lib/quokka
uid=1000(deploy) gid=1000(deploy)
subject=CN = quokka
Error: stat /backups/<snapshot>: no such file or directory
Error: m1 -> status=quokka
50%: copying quokka
ok: [m1] => changed=false
mount: //nas/backup$: No such file or directory
>>> test connection to m1
--> [ 1/5 ] stop etcd
time="2027-01-05T10:00:00Z" level=info msg="uploading to quokka"
Main process exited, code=exited, status=200/CHDIR
ETCD_QUOTA_BACKEND_BYTES=8589934592
Error: --initial-cluster must include infra0=https://10.0.0.1:2380
`
	const ifAllIsRead = `PRETTY_NAME="Debian GNU/Linux 12"
holder=worker-1
m1: LOAD=0.5
`
	for script, output := range map[string]string{
		"# source x\necho 'Wait for \"healthy\". Then source the backup.'; jq '. as $m'; eval \"$(firedrill env)\"":       always + ifAllIsRead + "quokka",
		`echo "source snapshot: $f" "source revision 12" "source backup" "source is $a" 'source missing'; jq '. - ["a"]'`: always + ifAllIsRead + "quokka",
		`ssh m1 true | jq -c '.[] | . as $m | if .a then .a else . end' || printf "source missing\n"`:                     always + ifAllIsRead + "quokka",
		"set -x; . /etc/os-release; . ./.env": always + ifAllIsRead + "quokka",
		`set -x; . "$CONFIG"`:                 always + "quokka",
		`. "$CONFIG"`:                         "[WARNING]: No inventory was parsed\nSerial#: 12\n[INFO] : starting\n8e9e05c5: name=quokka\n" + always + "quokka",
	} {
		m := new(Masker)
		m.LearnScript(script, nil)
		m.LearnFile(".env", "A=marble\n")
		if got := m.Output(output); got != output {
			t.Errorf("%s: got\n%s\nwant it unchanged", script, got)
		}
	}
}

// outputOfJob writes the files to a new directory, and runs the one named job.
func outputOfJob(t *testing.T, shell string, files map[string]string) string {
	t.Helper()
	dir := t.TempDir()
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	job := exec.CommandContext(t.Context(), shell, "job")
	job.Dir = dir
	job.Env = []string{"PATH=" + os.Getenv("PATH")}
	output, err := job.CombinedOutput()
	if err != nil {
		t.Fatalf("%s, %s: %v\n%s", shell, files["job"], err, output)
	}
	return string(output)
}

// maskedInEachWay masks an output line by line, as a whole, and a second time, as at the end of a drill.
func maskedInEachWay(m *Masker, output string) []string {
	stream := Stream{Masker: m}
	var byLine strings.Builder
	for line := range strings.SplitSeq(output, "\n") {
		byLine.WriteString(stream.Line(line) + "\n")
	}
	return []string{byLine.String(), m.Output(output), m.Output(m.Output(output))}
}

func TestWhatIsKnownOfSetXHidesNoMessage(t *testing.T) {
	const script = `: "${DEST:?}"
ssh node1 "sh -xc 'CLIENT_PASSWORD=Sesame-22 etcdctl get a'"
`
	for _, prompt := range []string{
		"# PS4 is not set", "PS4=$old", `PS4="${PS4:-+ }"`, `PS4='$(date +%T) '`, `PS4='\t '`, `PS4='$0: '`,
		`tag='[backup job]'; PS4="$tag "`, "prev=$PS4; PS4=$prev", `PS4='$(basename $0): '`, `PS4='${BASH_SOURCE}:${LINENO}: '`,
		`PS4='+(${BASH_SOURCE}:${LINENO}): ${FUNCNAME[0]:+${FUNCNAME[0]}(): }'`,
	} {
		m := new(Masker)
		m.LearnScript(script, nil)
		m.LearnScript(prompt, nil)
		for output, want := range map[string]string{
			"+ HOSTS=node1\n+ ssh node1\nssh: no route to node1":          "+ HOSTS=***\n+ ssh node1\nssh: no route to node1",
			"++ date\n+ STAMP=today\nError: no answer":                    "++ date\n+ STAMP=***\nError: no answer",
			"++ cat key\n+ KEY=\nError: no answer":                        "",
			"++ KEY=one\nError: no answer":                                "++ KEY=***\nError: no answer",
			"+ KEY=one\n+ quokka\nKilled":                                 "+ KEY=***\n+ ***\nKilled",
			"+ KEY=one upload\nError: no answer":                          "+ KEY=***\nError: no answer",
			"+ API=3 TO=b etcdctl get a\nError: no answer":                "+ API=*** etcdctl get a\nError: no answer",
			"+ LC_ALL=C ./send\nError: no answer":                         "+ LC_ALL=***\nError: no answer",
			"+ PROFILE=backup aws s3 ls\nError: no answer":                "+ PROFILE=***\nError: no answer",
			"+ restic backup --tag app=etcd\nError: no answer":            "+ restic backup --tag app=***\nError: no answer",
			"+ STAMP=today /opt/send\nError: no answer":                   "+ STAMP=***\nError: no answer",
			"+ ENDPOINTS=b etcdctl get a\nError: no answer":               "+ ENDPOINTS=*** etcdctl get a\nError: no answer",
			"+ VERSION=3 etcdctl get a\nError: no answer":                 "+ VERSION=*** etcdctl get a\nError: no answer",
			"+ CLIENT_PASSWORD=Sesame-22 etcdctl get a\nError: no answer": "+ CLIENT_PASSWORD=*** etcdctl get a\nError: no answer",
			"+ OWNER=job etcdctl get a\nError: no answer":                 "+ OWNER=*** etcdctl get a\nError: no answer",
			"+ REGION=north send\nError: no answer":                       "+ REGION=***\nError: no answer",
			"+ KEY=one\njob: 3: DEST: parameter not set":                  "+ KEY=***\njob: 3: DEST: parameter not set",
			"+ [ -z node1 ]\nError: no answer":                            "+ [ ***\nError: no answer",
			"+ '[' -z node1 ']'\nError: no answer":                        "+ [ ***\nError: no answer",
			"+ test 0 -gt 1024\nError: no answer":                         "+ test ***\nError: no answer",

			"+(job:3): main(): cp s3://b/latest --to=/srv/a.db":   "",
			"job:12: '[' -f /srv/a.db ']'":                        "",
			"2027/01/04 13:08:29 ERROR : etcd.db: Failed to copy": "",
			"13:08:29 dd if=/a of=/b":                             "",
			"Error: no leader":                                    "",
			"[ ERROR ] no space left on device":                   "",
			"/opt/job: line 4: : No such file or directory":       "",
			"n1    : ok=2 failed=1":                               "",
			"the restore test has failed":                         "",
			`level=fatal msg="no space left on device"`:           "",
			"Main process exited, code=exited, status=1/FAILURE":  "",
		} {
			want = cmp.Or(want, output)
			if once := m.Output(output); once != want || m.Output(once) != want {
				t.Errorf("%s: got %q and then %q, want %q", prompt, once, m.Output(once), want)
			}
		}
	}
}
