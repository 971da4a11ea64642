package shellscan

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// forms has each wrapper with awkward options. %s is the command, and %q the command as one quoted word.
var forms = map[string]Setting{
	"builtin %s": {}, "busybox %s": {}, "command -p %s": {}, "exec -a name %s": {}, "eval %q": {}, "nohup %s": {}, "setsid -w %s": {},
	"chroot /host %s": {}, "nsenter -t 1 -m -- %s": {}, "/usr/bin/env -u A -i B=b %s": {}, "/usr/bin/time -f %e %s": {},
	"timeout 5 %s": {}, "timeout -s KILL 5 %s": {}, "timeout --signal=KILL -k1 5 %s": {}, "xargs -0rn 1 %s": {},
	"watch -dn 1 %q": {}, "parallel -j 2 %q": {},

	"nice %s": {}, "nice -n -5 %s": {}, "nice -5 %s": {}, "ionice -c2 -n 0 %s": {}, "ionice -c best-effort %s": {}, "choom -n -500 -- %s": {},
	"chrt -f 50 %s": {}, "taskset -c 0-3 %s": {}, "numactl --interleave all %s": {}, "prlimit --nofile=65536 %s": {}, "stdbuf -oL -e 0 %s": {},
	"systemd-cat -t etcd %s": {}, "flock -w 5 /run/lock %s": {}, "flock /run/lock -c %q": {},

	"sh -c %q": {}, "ash -ec %q": {}, "bash -euo pipefail -c %q name": {}, "dash <<'E'\n%s\nE": {}, "ksh -s <<<%q": {}, "mksh -c %q": {}, "zsh -lc %q": {},

	"sudo %s": {User: "root"}, "sudo -E A=b %s": {User: "root"}, "sudo -iu etcd %s": {User: "etcd"}, "sudo --user=etcd -- %s": {User: "etcd"},
	"doas -u etcd %s": {User: "etcd"}, "su -c %q": {User: "root"}, "su - etcd -s /bin/sh -c %q": {User: "etcd"},
	"runuser -u etcd -- %s": {User: "etcd"}, "runuser -l etcd -c %q": {User: "etcd"},

	"ssh m1 %q": {Host: "m1"}, "ssh -qo A=b -p22 ops@m1 -t -- %q": {User: "ops", Host: "m1"}, "ssh -l ops m1 <<'E'\n%s\nE": {User: "ops", Host: "m1"},
	"sshpass -f file ssh m1 %q": {Host: "m1"}, "firedrill host exec m1 -- %s": {Host: "m1"},

	"kubectl -n kube-system exec -it pod -c etcd -- %s": {Container: "pod"}, "k exec pod -- %s": {Container: "pod"}, "oc exec pod -- %s": {Container: "pod"},
	"docker compose -f a.yml exec -T kv %s": {Container: "kv"}, "docker-compose run --rm --no-deps kv %s": {Container: "kv"},
	"docker container run --rm -itv /a:/b --net host $FLAGS -u 7 kv:1 %s": {User: "7", Container: "kv:1"},
	"docker exec -e A=b -u etcd 1a %s":                                    {User: "etcd", Container: "1a"}, "podman exec 1a %s": {Container: "1a"}, "nerdctl -n k8s.io exec 1a %s": {Container: "1a"},
	"crictl -r unix:///run/cri.sock exec -i 1a %s": {Container: "1a"},

	"timeout -s KILL 5 ssh m1 sudo -iu etcd nice bash <<'E'\n%s\nE": {User: "etcd", Host: "m1"},
}

// samples returns a command for each program and subcommand of the table, without and with flags that change its action.
func samples() (commands []string) {
	for _, r := range programs {
		for name := range strings.FieldsSeq(r.programs) {
			if slices.Contains(strings.Fields("= > (( [[ function for select case while until export local declare typeset readonly let"), name) {
				continue // syntax
			}
			for subcommand := range strings.SplitSeq(r.subcommands, ",") {
				command := name + " " + strings.TrimPrefix(subcommand, "-")
				if name == "service" {
					command = "service etcd " + subcommand
				}
				commands = append(commands, command)
				if r.when != nil {
					commands = append(commands, command+" -icqv --now -delete")
				}
			}
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(commands)))
}

func TestEachProgramHasOneAnswerBehindEachWrapper(t *testing.T) {
	answer := func(c Call) string { return fmt.Sprintf("%s [%s] %q %s", c.Program, c.Subcommand, c.Args, c.Action) }
	for _, command := range samples() {
		want := Calls(command)[0]
		for form, setting := range forms {
			text := strings.NewReplacer("%s", command, "%q", words.Quote(command)).Replace(form)
			calls := Calls(text)
			if len(calls) != 1 || answer(calls[0]) != answer(want) {
				t.Fatalf("%q has the calls %+v, want only %s", text, calls, answer(want))
			}
			if c := calls[0]; c.User != setting.User || c.Host != setting.Host || c.Container != setting.Container {
				t.Fatalf("%q runs as %q on %q in %q, want %+v", text, c.User, c.Host, c.Container, setting)
			}
		}
	}
}

func TestEachWrapperHasAForm(t *testing.T) {
	untested := maps.Clone(wrappers)
	for form := range forms {
		for _, name := range Calls(strings.NewReplacer("%s", "ls", "%q", "ls").Replace(form))[0].Wrappers {
			delete(untested, name)
		}
	}
	for name := range untested {
		t.Errorf("no form has the wrapper %s", name)
	}
}

func TestActionsDependOnSubcommandsAndFlags(t *testing.T) {
	for want, commands := range map[Action][]string{
		Starts:           {"systemctl --no-block start etcd", "systemctl enable --now etcd", "service etcd start", "firedrill host start m1"},
		Stops:            {"crictl -r unix:///run/cri.sock stop 1a", "docker compose -f etcd.yaml down"},
		Edits:            {"sed -Ei s/a/b/ f", "perl -pi -e s/a/b/ f", "yq --inplace .a=1 f"},
		Downloads:        {"curl -sSo db http://a/db", "curl -O http://a/db", "curl -sSo/tmp/s http://a/s"},
		RestoresSnapshot: {"./etcdutl snapshot restore a", "$CTL --data-dir d snapshot restore a", "docker run --rm etcd etcdutl snapshot restore a"},
		AddsMember:       {`etcdctl --endpoints "$URL" $TLS member add m4`, "retry 5 ctl member add m4"},
		PutsKeys:         {"etcdctl put member list"},
		Reads: {"systemctl --failed", "curl -o /dev/null http://a", "curl -so/dev/null http://a", "curl -suroot:a http://a",
			"kubectl -n a logs b", "sed -n p f", "restore --version"},
		Other: {"systemctl --no-block daemon-reload", "systemctl $VERB", "./test", "restore-and-report", "ip addr add a", "etcdctl"},
	} {
		for _, command := range commands {
			if got := Calls(command)[0].Action; got != want {
				t.Errorf("%q has the action %q, want %q", command, got, want)
			}
		}
	}
}
