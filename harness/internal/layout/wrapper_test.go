package layout

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// pod returns the archive of a node "n1" whose static Pod has this command, and mounts /var/lib/etcd with this type.
func pod(volumeType string, command ...string) string {
	list, _ := json.Marshal(command)
	return fmt.Sprintf(`-- n1/etc/kubernetes/manifests/etcd.yaml --
apiVersion: v1
kind: Pod
metadata: {name: etcd}
spec:
  containers: [{name: etcd, image: etcd, workingDir: /var/lib/etcd, volumeMounts: [{name: data, mountPath: /var/lib/etcd}], command: %s}]
  volumes: [{name: data, hostPath: {path: /data, type: %s}}]
`, list, volumeType)
}

func loadArchive(t *testing.T, archive string) *Cluster {
	t.Helper()
	t.Chdir(t.TempDir())
	write(t, archive)
	return load(t, "c", 0)
}

func TestUnitsAndPodsAreFollowedAlike(t *testing.T) {
	sh := func(script string) []string { return []string{"/bin/sh", "-e", "-c", script} }
	for _, command := range [][]string{
		sh("exec nice -n 5 etcd --x=a"),
		sh("test -d /var/lib/etcd && exec etcd --x=a"),
		sh("exec /opt/bin/etcd-v3.5.21 --x=a"),
		sh("ulimit -n 65536; umask 077; etcd --x=a 2>&1 | tee /var/log/etcd.log"),
		sh("etcd --x=a & exit"),
		sh("export ETCD_Y=no; exec env -u ETCD_Y ETCD_X=a etcd"),
		{"nice", "bash", "-euo", "pipefail", "-c", `exec etcd "$@"`, "bash", "--x=a"},
		strings.Fields("etcd-v3.5.21 --x=a"),
		strings.Fields("/usr/bin/ionice -c best-effort -n0 /usr/bin/nice -n -10 /usr/bin/etcd --x=a"),
		strings.Fields("/usr/bin/env -i ETCD_X=a taskset -c 0,1 etcd"),
		strings.Fields("taskset f0 choom -n 0 -- etcd --x=a"),
		strings.Fields("flock -w 5 /run/lock/etcd systemd-cat -t etcd /usr/bin/etcd --x=a"),
	} {
		line := "ExecStart="
		for _, word := range command {
			line += " " + strconv.Quote(word)
		}
		for kind, files := range map[string]string{"unit": unit(line), "Pod": pod("Directory", command...)} {
			t.Run(kind+" "+strings.Join(command, " "), func(t *testing.T) {
				if flags := loadArchive(t, files).Members[0].Flags; !slices.Contains(flags, "x=a") || slices.Contains(flags, "y=no") {
					t.Errorf("got %q, want x=a and no y", flags)
				}
			})
		}
	}
}

func TestAStartScriptIsNoted(t *testing.T) {
	for command, want := range map[string]bool{
		"nice etcd":                                     false,
		"etcd\nExecStartPre=/bin/mkdir /a":              false,
		"etcd\nExecStartPre=-/bin/sh -c :":              false,
		"etcd\nExecStartPost=/a\n-- n1/a --\n#!/bin/sh": true,
		"/bin/sh -c 'etcd'":                             true,
		"/a\n-- n1/a --\n#!/bin/sh\nexec etcd":          true,
	} {
		if got := loadArchive(t, unit("ExecStart="+command)).Members[0].HasStartScript; got != want {
			t.Errorf("%q: got %t, want %t", command, got, want)
		}
	}
}

func TestScriptsOfUnitsAreFollowed(t *testing.T) {
	const named = "ExecStart=/bin/sh -c 'exec etcd --x=$(/bin/hostname -f)"
	for _, c := range []struct{ name, files, want string }{
		{"one replaces another", unit("ExecStart=/bin/bash /a 1\n-- n1/a --\nexec nice /b $1 2\n-- n1/b --\n#!/bin/sh\netcd --x=$1$2"), "x=12"},
		{"one calls others", unit("ExecStart=/bin/sh -c '/a; /b 1 >>/var/log/etcd.log'\n-- n1/a --\n#!/bin/sh\netcd --version\n/a\n-- n1/b --\n#!/bin/sh\netcd --x=$1"), "x=1"},
		{"etcd as an argument", unit("ExecStart=/bin/sh -c 'nice chown etcd /var/lib/etcd; etcd --x=a'"), "x=a"},
		{"no domain", unit(named + "'"), "x=n1"},
		{"the domain of an alias", unit(named+"'") + "-- cluster.yaml --\nhosts: {n1: {aliases: [db, n1.example]}}", "x=n1.example"},
		{"the domain of a URL", unit(named + " --advertise-client-urls http://n1.example:2379'"), "x=n1.example"},
	} {
		t.Run(c.name, func(t *testing.T) {
			if flags := loadArchive(t, c.files).Members[0].Flags; !slices.Contains(flags, c.want) {
				t.Errorf("got %q, want %s", flags, c.want)
			}
		})
	}
}

func TestRunningHostHasItsFullNameInItsHostsFile(t *testing.T) {
	t.Chdir(t.TempDir())
	write(t, unit("ExecStart=/bin/sh -c 'etcd --name $(hostname -f)'")+"-- n1/etc/hosts --\n127.0.0.1 localhost\n192.0.2.1 db.example db m1")
	config, err := UnitSettings("c/n1", "etcd.service", "db")
	if err != nil {
		t.Fatal(err)
	}
	if got := config.Get("name"); got != "db.example" {
		t.Errorf("got the name %s, want db.example", got)
	}
}

func TestAScriptBeforeTheStartIsNoted(t *testing.T) {
	for command, want := range map[string]bool{"/bin/mkdir /a": false, "-/bin/sh -c 'test -d /a/member'": true} {
		if got := loadArchive(t, unit("ExecStart=etcd\nExecStartPre="+command)).Members[0].HasPreStartScript; got != want {
			t.Errorf("%q: got %t, want %t", command, got, want)
		}
	}
}
