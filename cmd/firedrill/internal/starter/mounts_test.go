package starter

import (
	"os"
	"strconv"
	"strings"
	"testing"
)

// fake returns commands that replace a program, also in the scripts for the hosts.
func fake(program, body string) string {
	return program + "() { " + body + "; }; export -f " + program + "; "
}

func TestOnlyEtcdsOwnDisksMustBeMounted(t *testing.T) {
	dir := cluster(t, files{"HOST/etc/fstab": "/dev/b /var xfs\n/dev/c /var/lib/etcd xfs\n"})
	for _, disaster := range Disasters {
		h := fakeHosts{t: t, dir: t.TempDir(), functions: functionsOf(t, generate(t, dir, disaster))}
		// The fake curl ends the script after the checks of the disks.
		fakes := `on() { "${@:2}"; }; data_dir=$PWD; ` + fake("hostname", ":") + fake("curl", "exit 0")
		h.prepare(fakes + fake("mountpoint", "[[ $2 == /var/lib/etcd ]]") + "check_host a")
		h.expect(fakes+fake("mountpoint", "false")+"check_host a", 1, "/var/lib/etcd is not mounted: mount it, or remove it from mount_points")
		h.prepare(fakes + fake("mountpoint", "false") + "mount_points=; check_host a")
		h.expect(fakes+fake("mountpoint", "[[ $2 == /var/lib/etcd || $2 == */snap ]]")+"check_host a", 1, "member/snap is a mount point")
	}
}

func TestOnlyANewDataDiskChangesItsOwner(t *testing.T) {
	h := newFakeHosts(t, "data-lost", "")
	h.prepare("rm -r b/member")
	for _, c := range []struct {
		host, isMounted string
		changes         bool
	}{{"a", "true", false}, {"b", "false", false}, {"b", "true", true}} {
		output := h.expect(fake("chown", `echo "chown $*"`)+fake("mountpoint", c.isMounted)+"prepare_directory "+c.host+" 1", 0, "")
		if got := strings.Contains(output, "chown etcd "+h.dir+"/"+c.host); got != c.changes {
			t.Errorf("%+v: got %q", c, output)
		}
	}
}

func TestALogOnAnotherDiskNeedsRoom(t *testing.T) {
	h := newFakeHosts(t, "data-lost", separateLog)
	disks := func(mountPoint, free string) string {
		return fake("du", "echo 64") + fake("df", "if [[ $1 == -m ]]; then echo "+free+"; else echo "+mountPoint+"; fi") + "prepare_directory a 1"
	}
	h.prepare(disks("/", "128"))
	h.prepare(disks("$2", "192"))
	h.expect(disks("$2", "191"), 1, "needs 192 MiB free")
}

func TestTheOldLogIsDeletedOnlyAfterItsCopyIsSynced(t *testing.T) {
	// find runs programs, not functions.
	failing := func(program, when string) string {
		return `mkdir -p bin; printf '#!/bin/bash\n[[ $* != ` + when + ` ]]\n' >bin/` + program + `; chmod +x bin/*; PATH=$PWD/bin:$PATH; `
	}
	const kept = "[[ $(cat a/before-*/member/wal/old.wal) == old && ! -e a-log/old.wal ]]"
	for name, c := range map[string]struct {
		fakes  string
		status int
		after  string
	}{
		"the same disk":     {"", 0, kept},
		"another disk":      {failing("ln", "*"), 0, kept},
		"a failure to sync": {failing("ln", "*") + failing("sync", "*old.wal*"), 1, "[[ -s a-log/old.wal ]]"},
	} {
		t.Run(name, func(t *testing.T) {
			h := newFakeHosts(t, "data-lost", separateLog)
			h.expect("echo old >a-log/old.wal; "+c.fakes+"main snapshot", c.status, "")
			h.prepare(c.after)
		})
	}
}

func TestANewMemberMustBeAbleToCreateItsLog(t *testing.T) {
	const refusal = "must be able to write to"
	h := newFakeHosts(t, "member-lost", "ETCD_WAL_DIR=TEMP/HOST-disk/log\n")
	owner := "user=" + strconv.Itoa(os.Getuid()) + "; "
	other := "user=" + strconv.Itoa(os.Getuid()+1) + "; "
	h.prepare("chmod 755 c-disk")
	h.prepare(owner + "prepare_directory c 1")
	h.prepare("user=root; prepare_directory c 1")
	h.expect(other+"prepare_directory c 1", 1, refusal+" "+h.dir+"/c-disk")
	h.prepare(other + "chmod g+w c-disk; prepare_directory c 1")
	h.expect(other+"rm -r c-disk; chmod 775 .; prepare_directory c 1", 1, refusal)
	h.prepare(owner + "prepare_directory c 1") // etcd can create the missing directory
}
