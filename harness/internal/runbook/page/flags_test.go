package page

import (
	"fmt"
	"strings"
	"testing"
)

func bare(text string) string { return "´´´\n" + text + "\n´´´\n" }

func TestProposedFlagsAreAllThatAPageNeeds(t *testing.T) {
	for name, c := range map[string]struct {
		page    string
		o       Options
		want    string
		refused bool // without them
	}{
		"nothing":                {page: bash("ssh m1 sudo systemctl stop etcd\netcdctl --endpoints 127.0.0.1:2379,m2:2379 member list")},
		"behind another flag":    {page: bare("etcdctl member remove <ID>\nsystemctl stop $UNIT"), want: "--bare-blocks --set 'ID=FILL_IN' --on FILL_IN --env 'UNIT=FILL_IN'", refused: true},
		"output that is no step": {page: bash("systemctl is-active etcd") + bare("active")},
		"a sample setting":       {page: bash("ls") + bare("all good") + bare(`ETCD_NAME="kv-1"`)},
		"a setting that is read": {page: bare("DIR=/srv") + bash("ls $DIR"), want: "--bare-blocks"},
		"values and logins":      {page: bash("ssh <a b>\nexit\nssh db\nls {{ DIR }}"), want: "--set 'a b=FILL_IN' --set 'DIR=FILL_IN' --set 'db=FILL_IN'", refused: true},
		"a login by a variable":  {page: bash("ssh ${NODE}\nls"), want: "--set 'NODE=FILL_IN'", refused: true},
		"as many names as members": {
			page: bash("[root@n10 ~]# ls\n[root@n8 ~]# ls\n[root@n9 ~]# etcdctl --endpoints=http://10.0.0.7:2379,10.0.0.5:2379,10.0.0.6:2379 alarm list"),
			want: "--set 'n10=m3' --set 'n8=m1' --set 'n9=m2' --set '10.0.0.7=192.0.2.3' --set '10.0.0.5=192.0.2.1' --set '10.0.0.6=192.0.2.2'",
		},
		"prompts beside --on":           {page: bash("a1# ls\na2# ls"), o: Options{On: "m1"}, want: "--set 'a1=FILL_IN' --set 'a2=FILL_IN'"},
		"one prompt":                    {page: bash("root@master:~# ls"), want: "--on FILL_IN"},
		"the prompt of a laptop":        {page: bash("me@laptop$ ssh m1 ls")},
		"a host called etcd":            {page: bash("etcdctl --endpoints etcd:2379 member list")},
		"a member's files":              {page: bash("sudo mv /var/lib/etcd /tmp"), want: "--on FILL_IN"},
		"a function with ssh":           {page: bash("at() { ssh m1 \"$@\"; }\nat etcdutl snapshot restore a.db --data-dir /var/lib/etcd")},
		"a sentence":                    {page: "On m1:\n" + bash("systemctl stop etcd"), want: "--follow-text"},
		"a snapshot":                    {page: bash("etcdutl snapshot restore --name m1 <FILE>"), want: "--set 'FILE=/backups/latest.db'", refused: true},
		"a snapshot of some day":        {page: bash("etcdutl snapshot restore /b/a=<day>.db"), want: `--set '/b/a\=<day>.db=/backups/latest.db'`, refused: true},
		"a snapshot by a variable":      {page: bash(`etcdutl snapshot restore "${FILE}"`), want: "--env 'FILE=/backups/latest.db'"},
		"a snapshot of its own":         {page: bash("etcdctl snapshot save $FILE\netcdutl snapshot restore $FILE"), want: "--env 'FILE=FILL_IN'"},
		"a given variable":              {page: bash("ls $A"), o: Options{Variables: []string{"A"}}},
		"a variable of another machine": {page: bash("A=1\nssh m1\nls $A"), want: "--env 'A=FILL_IN'"},
		"a sourced variable":            {page: bash(". /etc/default/etcd") + bash("ls $ETCD_DATA_DIR")},
		"a variable of another section": {
			page: "# Setup\n" + bash("export A=<DIR>") + bash("B=1\nrm b") + "# Restore\n" + bash("ls $A $B"), o: Options{Sections: []string{"Restore"}},
			want: "--section 3-3 --set 'DIR=FILL_IN' --env 'B=FILL_IN'",
		},
	} {
		p, err := parseWith(c.page, c.o)
		if got := strings.NewReplacer("[", "", "]", "").Replace(fmt.Sprint(p.Flags)); got != c.want || (err != nil) != c.refused {
			t.Errorf("%s: %v\n got %s\nwant %s, refused: %v", name, err, got, c.want, c.refused)
		}
		o := c.o
		for _, f := range p.Flags {
			f.Value = strings.ReplaceAll(f.Value, FillIn, "m1")
			o = o.with(f)
		}
		if p, err := parseWith(c.page, o); err != nil || p.Flags != nil {
			t.Errorf("%s: with its flags it needs %v, %v", name, p.Flags, err)
		}
	}
}

func TestARefusalHasEveryProblemAndEveryFlag(t *testing.T) {
	_, err := parseWith(bash("ssh db\nls <A>")+bare("ls <B>"), Options{})
	for _, want := range []string{"p.md:2: ssh logs in to db", "p.md:3: <A> has no value", "p.md:6: <B> has no value", "add --bare-blocks --set 'A=FILL_IN' --set 'B=FILL_IN' --set 'db=FILL_IN'"} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestAnErrorBehindAProposedFlagIsKept(t *testing.T) {
	p, err := parseWith(bash("ls")+bare("ssh m1 && ls"), Options{})
	if err != nil || p.LaterRefusal == nil || !strings.Contains(p.LaterRefusal.Error(), "p.md:5: the line opens a shell") {
		t.Errorf("got %v and %v, want only a later refusal of line 5", err, p.LaterRefusal)
	}
}

func TestEachBlockThatNobodyExcludedIsWarnedOf(t *testing.T) {
	p, err := parseWith(bash("ls")+"´´´yaml\na: b\n´´´\n"+bare("NAME  AGE")+bash("# nothing")+marked("skip")+bash("rm a"), Options{})
	var got []int
	for _, proposal := range p.Proposals {
		got = append(got, proposal.Line)
	}
	if want := "[5 8 11]"; err != nil || fmt.Sprint(got) != want {
		t.Errorf("got the lines %v, %v, want %s", got, err, want)
	}
}

func TestOnlyCommentsThatAreCommandsAreTakenForPrompts(t *testing.T) {
	for comment, want := range map[string]bool{
		"systemctl stop etcd": true, "du -sh /var/lib/etcd": true, "sudo rm -r data": true,
		"find the member": false, "sudo is needed here": false, "etcdctl is in the Pod": false, "test the cluster": false,
	} {
		if p, err := parseWith(bash("# "+comment+"\nls"), Options{}); err != nil || (p.Proposals != nil) != want {
			t.Errorf("%q: got %v, %v, want a warning: %v", comment, p.Proposals, err, want)
		}
	}
}
