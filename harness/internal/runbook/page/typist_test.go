package page

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func marked(words string) string { return "<!-- firedrill: " + words + " -->\n" }

// typed returns "USER@MACHINE: COMMAND" for each line. The user is missing in a machine's first shell.
func typed(p Page) (lines []string) {
	for _, step := range p.Steps {
		for _, part := range step.Parts {
			user := step.Shell.User
			if part.AsSSHUser {
				user = "(ops)"
			}
			for text := range strings.Lines(part.Text) {
				if isCommand(text) {
					lines = append(lines, fmt.Sprintf("%s@%s: %s", user, strings.TrimPrefix(step.Shell.On, Workstation), strings.TrimSpace(text)))
				}
			}
		}
	}
	return lines
}

func TestLinesGoToTheirShell(t *testing.T) {
	for name, c := range map[string]struct {
		page string
		o    Options
		want string
	}{
		"logins last over blocks": {
			page: bash("ssh m1\na") + bash("sudo -i\nb\nexit\nc\nlogout\nd"),
			want: "@: ssh m1 · ops@m1: a · ops@m1: sudo -i · root@m1: b · ops@m1: c · @: d",
		},
		"one login after another": {page: bash("ssh m1\nssh root@m2\na"), want: "@: ssh m1 · ops@m1: ssh root@m2 · root@m2: a"},
		"a host in a variable":    {page: bash("export H=m2\nssh \"$H\"\na"), want: `@: export H=m2 · @: ssh "$H" · ops@m2: a`},
		"a mark beside a login": {
			page: bash("ssh 192.0.2.1") + marked("on=workstation") + bash("a") + marked("on=m1") + bash("b") + bash("c"),
			want: "@: ssh 192.0.2.1 · @: a · ops@192.0.2.1: b · ops@192.0.2.1: c",
		},
		"a login under a mark": {
			page: marked("on=each") + bash("sudo -i\na") + bash("b") + marked("on=each") + bash("sudo c"),
			want: "@each: sudo -i · root@each: a · @: b · root@each: sudo c",
		},
		"exit without a login": {page: bash("m1# exit") + bash("a\nexit"), want: "@: a · @: exit"},
		"a job":                {page: bash("sudo a &\nwait"), o: Options{On: "m1"}, want: "(ops)@m1: sudo a & · @m1: wait"},
		"a user's prompt":      {page: bash("ops@m1:~$ rm a"), want: "(ops)@m1: rm a"},
		"a variable":           {page: bash("export A=\"/a b\" # ours\nls $A"), o: Options{Set: map[string]string{"A": "c"}}, want: "@: export A=c # ours · @: ls $A"},
		"a here-document":      {page: bash("a <<E\nssh m1\nexit\nE\nb"), want: "@: a <<E · @: ssh m1 · @: exit · @: E · @: b"},
		"sudo": {
			page: bash("a\nx=$(sudo b)\nf() { sudo c; }\nf\necho sudo\nssh m2 sudo d"), o: Options{On: "m1"},
			want: "@m1: a · (ops)@m1: x=$(sudo b) · @m1: f() { sudo c; } · (ops)@m1: f · @m1: echo sudo · @m1: ssh m2 sudo d",
		},
		"root by a mark":          {page: bash("sudo a") + marked("root") + bash("b") + bash("sudo c"), o: Options{On: "m1"}, want: "(ops)@m1: sudo a · @m1: b · @m1: sudo c"},
		"root by a skipped login": {page: marked("skip") + bash("ssh m1\nsudo -i") + marked("on=m1") + bash("sudo a"), want: "@m1: sudo a"},
		"prompts": {
			page: bash("m1# sudo a\nm1\nops@m2:~$ sudo b\n[root@m3 etcd]# c\nm1:~ # d") + bash("e"),
			want: "@m1: sudo a · (ops)@m2: sudo b · @m3: c · @m1: d · @: e",
		},
		"back at the laptop":     {page: bash("me@laptop$ ssh m1\nops@m1$ a\nme@laptop$ b"), want: "@: ssh m1 · ops@m1: a · @: b"},
		"a prompt as an example": {page: bash("m1# a"), o: Options{On: "each"}, want: "@each: a"},
		"a renamed prompt":       {page: bash("master# a"), o: Options{Set: map[string]string{"master": "m2"}}, want: "@m2: a"},
		"# as a prompt":          {page: marked("on=m1 prompt=#") + "´´´\n# a\nout\n´´´\n", want: "@m1: a"},
		"marks for lines": {
			page: marked("lines=1-2 on=m1") + marked("line=2 run: sed") + marked("line=3 skip") + bash("a\nvi\n<c>\nd"),
			want: "@m1: a · @m1: sed · @: d",
		},
		"inline code": {page: "See ´a´. Run <!-- firedrill: on=m1 inline -->´b\nc´, not ´d´.\n\n" + marked("inline") + "Then ´e´.", want: "@m1: b c · @: e"},
		"bare blocks": {page: "´´´\na\n´´´\n´´´\nNAME  STATUS\n´´´\n´´´\nkey: value\n´´´\n\n    $ b\n    out\n", o: Options{BareBlocks: true}, want: "@: a · @: b"},
		"sections":    {page: "# A\n" + bash("a") + "# B\n" + bash("b") + "# C\n" + bash("c"), o: Options{Sections: []string{"C", "A"}}, want: "@: c · @: a"},
		"any text": {
			page: bash("a {{ DIR }}/YYYYMMDD ${IP} $IP $IPS 10.0.0.1 10.0.0.12 <节点>"),
			o:    Options{Set: map[string]string{"DIR": "/b", "YYYYMMDD": "$IP", "IP": "i", "10.0.0.1": "m1", "节点": "m3"}},
			want: "@: a /b/$IP i i $IPS m1 10.0.0.12 m3",
		},
		"pasted output": {
			page: bash("a\n+-----+\n| ID |\n+-----+\nb\n\n1f2e3d4c5b6a7988, started, m1\nc\nNAME   READY   AGE\nm1   <none>   3d\nrm  -r  d") +
				bash("Member 1f2e added to cluster 3d4c\n\nETCD_NAME=\"m3\""),
			want: "@: a · @: b · @: c · @: rm  -r  d",
		},
		"text like output": {page: bash("a <<E\nError: b\nE\nc \\\nOK"), want: "@: a <<E · @: Error: b · @: E · @: c \\ · @: OK"},
		"a syntax error":   {page: bash("ssh m1\na (\nb"), want: "@: ssh m1 · ops@m1: a ( · ops@m1: b"},
	} {
		p, err := parseWith(c.page, c.o)
		if got := strings.Join(typed(p), " · "); err != nil || got != c.want {
			t.Errorf("%s: %v\n got %s\nwant %s", name, err, got, c.want)
		}
	}
}

func TestRulesDependOnTheChangesAroundALine(t *testing.T) {
	const health = "etcdctl endpoint health\n"
	for source, want := range map[string][]Rule{
		bash(health + "rm a"):                                             {RepeatedTest, MustPass},
		bash("mkdir a\n"+health) + bash("rm b"):                           {MustPass, MayFail, MustPass},
		bash(health) + bash("rm a\n"+health) + bash("rm b\n"+health):      {MayFail, MustPass, RepeatedTest, MustPass, Repeated},
		bash("test -f a\nrm a\nps | grep etcd\nkubectl get nodes\nrm b"):  {MustPass, MayFail, Repeated, MustPass},
		bash("set -eu") + bash("ls\nset +e\nls"):                          {MustPass, MustPass, MayFail},
		marked("line=2 may-fail") + bash("rm a\nrm b\nrm c"):              {MustPass, MayFail, MustPass},
		bash("sudo journalctl -fu etcd | grep a\nssh m1 tail -f a"):       {LeftOut, LeftOut},
		bash("timeout 5 tail -f a\ntail -f a | grep -m1 b\nrm a; ping b"): {MayFail, MayFail, MustPass},
		marked("must-pass") + bash("ls a"):                                {MustPass},
	} {
		p, err := parseWith(source, Options{})
		var got []Rule
		for _, step := range p.Steps {
			for _, part := range step.Parts {
				got = append(got, part.Rule)
			}
		}
		if err != nil || !slices.Equal(got, want) {
			t.Errorf("%q: %q, %v, want %q", source, got, err, want)
		}
	}
}

func TestAPageGoesOnAfterAReadOnlyCommandBehindAWrapper(t *testing.T) {
	for _, line := range []string{"sudo -u etcd ls", "sudo -iu etcd ls", "timeout -s KILL 5 ls", "nice ls"} {
		p, err := parseWith(bash("rm a\n"+line+"\nrm b"), Options{})
		if err != nil {
			t.Fatal(err)
		}
		if parts := p.Steps[0].Parts; len(parts) != 3 || parts[1].Rule != MayFail {
			t.Errorf("%q is among the parts %+v, want the second of three, which may fail", line, parts)
		}
	}
}

func TestMarksAreProposed(t *testing.T) {
	source := "Run ´systemctl restart kubelet´, and see ´systemctl status kubelet´ or ´/var/lib/etcd´.\n´´´\nhostname\n´´´\n" +
		bash("# On m1\na\n# Run on all nodes\nb etcd-YYYYMMDD.db\n# mv a b") + bash("root@master:~# c") + bash("# On m2\nssh m2 d") +
		bash("kubectl exec -it etcd-m1 -- sh")
	p, err := parseWith(source, Options{})
	var got []string
	for _, proposal := range p.Proposals {
		got = append(got, fmt.Sprint(proposal.Line, " ", proposal.Remedy))
	}
	want := []string{
		"3 add --bare-blocks",
		"9 --set 'TEXT=VALUE' replaces any text",
		"6 put <!-- firedrill: lines=1-2 on=m1 --> before the block, or add --follow-text",
		"8 put <!-- firedrill: lines=3-5 on=each --> before the block, or add --follow-text",
		"13 pass --on each, or --on with one or more of m1, m2 and m3",
		"1 if it is a step, put <!-- firedrill: inline --> before it",
		`10 if "# " is a prompt, put <!-- firedrill: prompt=# --> before the block`,
		"20 use a separate exec for each command, or skip this line to run the commands on the host",
	}
	if diff := cmp.Diff(want, got); err != nil || diff != "" {
		t.Errorf("%v (-want +got):\n%s", err, diff)
	}
}

func TestStartsOfEtcdAreLinked(t *testing.T) {
	for source, want := range map[string]int{
		"m1# START\nm1# ls\nm2# rm a\nm2# START":            1,
		"m1# START\nm1# etcdctl endpoint health\nm2# START": 0,
		"m1# START\nm3# ls\nm2# START":                      2,
		"m1# START\nm3# rm a\nm2# START":                    0,
		"m1# START\nm1# rm a\nm2# START":                    0,
	} {
		p, err := parseWith(bash(strings.ReplaceAll(source, "START", "systemctl start etcd")), Options{})
		if err != nil || p.Steps[0].NextStart != want {
			t.Errorf("%q: %+v, %v, want the next start in step %d", source, p.Steps, err, want)
		}
	}
}
