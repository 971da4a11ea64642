package layout

import (
	"strings"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
)

func TestMountPointsComeFromEachSource(t *testing.T) {
	const (
		inData  = "ExecStart=etcd --data-dir /data/etcd\n"
		install = "\n[Install]\nWantedBy=multi-user.target\n"
		fstab   = "-- n1/etc/fstab --\n"
	)
	for name, c := range map[string]struct {
		files string
		want  string // each mount point as PATH:TYPE
		note  string
	}{
		"no source":          {files: unit(inData)},
		"fstab":              {files: unit(inData) + fstab + "/dev/a / ext4 defaults\n/dev/b\t/data/etcd/ xfs defaults 0 2\n/dev/c none swap sw", want: "/data/etcd:xfs"},
		"a parent":           {files: unit(inData) + fstab + "/dev/c /data/etcd\n/dev/b /data ext4 defaults", want: "/data:ext4 /data/etcd:"},
		"other directories":  {files: unit(inData) + fstab + "/dev/b /dat ext4\n/dev/c /data/etcd2 ext4\n #/dev/d /data ext4"},
		"an escape":          {files: unit(`ExecStart=etcd "--data-dir=/my data"`) + fstab + `/dev/b /my\040data ext4`, want: "/my data:ext4"},
		"a bind mount":       {files: unit(inData) + fstab + "/ssd/etcd /data/etcd none defaults,bind", want: "/data/etcd:bind"},
		"noauto":             {files: unit(inData) + fstab + "/dev/b /data ext4 noauto"},
		"noauto, but needed": {files: unit(inData+"[Unit]\nRequiresMountsFor=/data/etcd"+install) + fstab + "/dev/b /data ext4 noauto", want: "/data:ext4"},
		"a tmpfs":            {files: unit(inData) + fstab + "tmpfs /data tmpfs size=1g", want: "/data:tmpfs", note: "keeps its files after a reboot"},
		"above the log":      {files: unit("ExecStart=etcd --wal-dir /wal/etcd") + fstab + "/dev/b /wal ext4", want: "/wal:ext4"},
		"at the log":         {files: unit("ExecStart=etcd --wal-dir /wal") + fstab + "/dev/b /wal ext4", want: "/wal:ext4", note: "cannot start without data"},
		"inside the data": {
			files: unit("ExecStart=etcd --data-dir /d --wal-dir /wal") + fstab + "/dev/b /d/member xfs\n/dev/c /d/member/snap xfs",
			want:  "/d/member:xfs /d/member/snap:xfs",
		},
		"a mount unit": {
			files: unit("ExecStart=etcd --data-dir /srv/etcd-a\n[Unit]\nRequires=srv-etcd\\x2da.mount\nRequiresMountsFor=/srv/etcd-a"+install) +
				"-- all/etc/systemd/system/srv-etcd\\x2da.mount --\n[Mount]\nType=xfs",
			want: "/srv/etcd-a:xfs",
		},
		"Requires":          {files: unit(inData + "[Unit]\nRequires=data.mount" + install), want: "/data:"},
		"a condition":       {files: unit(inData + "[Unit]\nConditionPathIsMountPoint=/data\nAssertPathIsMountPoint=!/data/etcd" + install), want: "/data:"},
		"RequiresMountsFor": {files: unit(inData + "[Unit]\nRequiresMountsFor=/data/etcd" + install), note: "does not say that /data/etcd is a mount point"},
		"cluster.yaml":      {files: unit(inData) + fstab + "/dev/b /data ext4\n-- cluster.yaml --\nsystem: {mounts: {/data/: xfs}}", want: "/data:xfs"},
		"one host": {
			files: unit(inData) + "-- cluster.yaml --\nsystem: {mounts: {/data: xfs}}\nhosts: {n1: {system: {mounts: {/data/etcd: ext4}}}}", want: "/data/etcd:ext4",
		},
		"a typo": {files: unit(inData) + "-- cluster.yaml --\nsystem: {mounts: {/date: xfs}}", note: "/date has no effect"},
	} {
		t.Run(name, func(t *testing.T) {
			g := NewWithT(t)
			t.Chdir(t.TempDir())
			write(t, c.files)
			cluster := load(t, "c", 0)
			var got []string
			for _, p := range cluster.Members[0].MountPoints {
				got = append(got, p.Path+":"+p.Type)
			}
			g.Expect(strings.Join(got, " ")).To(Equal(c.want))
			g.Expect(cluster.Members[0].Files).NotTo(ContainElement(HaveField("Path", HaveSuffix(".mount"))))
			if c.note == "" {
				g.Expect(cluster.Notes).To(BeEmpty())
			} else {
				g.Expect(cluster.Notes).To(ConsistOf(ContainSubstring(c.note)))
			}
		})
	}
}

func TestInvalidMountsAreRefused(t *testing.T) {
	for mounts, want := range map[string]string{
		"{data: ext4}":    `cluster.yaml:2: "data" is not the absolute path of a mount point`,
		"{/: ext4}":       `"/" is not the absolute path of a mount point`,
		"{/proc: ext4}":   `"/proc" is not the absolute path of a mount point`,
		"{/data: /dev/b}": `"/dev/b" is not a type of file system`,
		"[/data]":         "mounts must be a mapping",
	} {
		t.Chdir(t.TempDir())
		write(t, unit("ExecStart=etcd")+"-- cluster.yaml --\nsystem:\n  mounts: "+mounts)
		_, err := Load("c", 0, nil)
		NewWithT(t).Expect(err).To(MatchError(ContainSubstring(want)), mounts)
	}
}

func TestANewMachineKeepsTheMountPoints(t *testing.T) {
	c := lose(t, samples+"testdata/own-disks", 0, harness.ReplacementNew, "m2")
	NewWithT(t).Expect(c.NewMachines[0].MountPoints).To(And(HaveLen(2), Equal(c.Members[1].MountPoints)))
}

func TestOnlyEtcdsOwnDisksAreReset(t *testing.T) {
	m := Member{MountPoints: []MountPoint{{Path: "/var"}, {Path: "/var/lib/docker"}, {Path: "/my wal"}}}
	NewWithT(t).Expect(m.ResetDisksScript()).To(Equal("true && chown 0:0 '/my wal' && chmod 755 '/my wal'"))
}

func TestTheFaultableDiskIsTheNearestThatCanFail(t *testing.T) {
	for dir, want := range map[string]string{"/var/lib/a/etcd": "/var/lib", "/srv/etcd": "/srv", "/etcd": ""} {
		NewWithT(t).Expect(Member{DataDir: dir}.FaultableDisk()).To(Equal(want), dir)
	}
	for mounts, want := range map[string]string{
		"/var": "/var/lib", "/var /var/lib /var/lib/etcd /wal": "/var/lib/etcd", "/var/lib/etcd/member/wal": "/var/lib",
	} {
		m := Member{DataDir: "/var/lib/etcd"}
		for dir := range strings.FieldsSeq(mounts) {
			m.MountPoints = append(m.MountPoints, MountPoint{Path: dir})
		}
		NewWithT(t).Expect(m.FaultableDisk()).To(Equal(want), mounts)
	}
}
