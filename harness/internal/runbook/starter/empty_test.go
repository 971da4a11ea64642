package starter_test

import (
	"path/filepath"
	"strings"
	"testing"

	"go.etcd.io/etcd/etcdutl/v3/snapshot"
	"go.uber.org/zap"

	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/dataset"
)

// restore.sh stops the etcd of an empty host before it asks about data.
func TestOnlyADefaultEtcdWithoutDataCountsAsEmpty(t *testing.T) {
	const defaultURL = "http://localhost:2380"
	for name, c := range map[string]struct {
		keys    int
		peerURL string
		isEmpty bool
	}{
		"the package's etcd":                {0, defaultURL, true},
		"the package's etcd with one key":   {1, defaultURL, false},
		"a member that has no keys to lose": {0, "http://127.0.0.1:3000", false},
	} {
		file := filepath.Join(t.TempDir(), "snapshot")
		if _, err := dataset.Write(t.Context(), file, dataset.Spec{Keys: c.keys, ValueSize: 32}); err != nil {
			t.Fatal(err)
		}
		dir := t.TempDir()
		err := snapshot.NewV3(zap.NewNop()).Restore(snapshot.RestoreConfig{
			SnapshotPath: file, OutputDataDir: dir, Name: "m1", PeerURLs: []string{c.peerURL}, InitialCluster: "m1=" + c.peerURL,
		})
		if err != nil {
			t.Fatal(err)
		}

		got := inDataDir(t, dir, `
			tls_files=$PWD/absent.crt
			exec 8<"$db"; flock 8 # as etcd does
			read_settings; if is_empty; then echo is_empty yes; fi`)
		if strings.Contains(got, "is_empty yes") != c.isEmpty || strings.Contains(got, "exit status") {
			t.Errorf("%s: got %q, want is_empty to be %t", name, got, c.isEmpty)
		}
	}
}

// onEmptyHost runs commands in a directory in which "machine" stands for the host's files, and "saved" for those of its archive.
func onEmptyHost(t *testing.T, commands string) string {
	t.Helper()
	return inDataDir(t, t.TempDir(), `
		umask 022
		unpacked=$PWD/root machine=$PWD/machine saved=$PWD/root$PWD/machine
		mkdir -p "$machine" "$saved"
		`+commands)
}

func TestEachFileThatDiffersIsMovedAside(t *testing.T) {
	got := onEmptyHost(t, `
		mkdir -p member/snap; echo data >"$db"
		cd "$saved"; echo saved | tee text mode same >/dev/null; chmod 600 mode; ln -s text link; mkdir directory
		cd "$machine"; echo local >text; echo saved | tee mode same >/dev/null; ln -s same link; mkdir real; ln -s real directory
		for file in text mode same link directory; do install_path "$machine/$file" >/dev/null; done
		echo "$(<text) $(<.text.before-now) $(stat -c %a mode) $(readlink link) $(readlink directory)" .*.before-now`)
	if want := "saved local 600 text real .link.before-now .mode.before-now .text.before-now\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestTheFilesOfAnArchiveAreFoundBehindItsLinks(t *testing.T) {
	got := onEmptyHost(t, `
		mkdir "$saved/v1"; echo saved >"$saved/v1/key"; ln -s "$machine/v1" "$saved/live"; ln -s ../machine/live/key "$saved/key"
		echo local >"$machine/other"
		cat "$(future_path "$machine/key")" "$(future_path "$machine/other")"`)
	if want := "saved\nlocal\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestALogIsShownWithoutPasswords(t *testing.T) {
	got := onEmptyHost(t, `log_of_systemd() { printf '%s\n' 'unrecognized ETCD_ROOT_PASSWORD=open sesame' $'\e[2Jfailed'; }; show_log`)
	if want := "unrecognized ETCD_ROOT_PASSWORD=...\n[2Jfailed\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
