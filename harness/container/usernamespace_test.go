//go:build linux

package container

import (
	"fmt"
	"os/exec"
	"regexp"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

// rootedHost returns a host with a user namespace, whose etcd serves.
func rootedHost(t *testing.T, change func(*layout.Cluster)) (realTest, realhost.Host) {
	r := newRealTest(t, 1, change)
	r.Expect(r.rack.WhyConfined()).To(BeEmpty())
	m1 := r.provision(harness.HostSpec{Name: "m1"})
	r.Expect(m1.StartEtcd(t.Context())).To(Succeed())
	r.awaitHealthy(m1)
	return r, m1
}

func TestRealHostsHaveARootThatIsRootOnlyThere(t *testing.T) {
	r, m1 := rootedHost(t, func(*layout.Cluster) {})
	for script, want := range map[string]string{
		"mount -t tmpfs none /mnt && findmnt -no FSTYPE /mnt && umount /mnt": "^tmpfs$",
		"ss -Hltnp 'sport = 2379'":                                  `"etcd",pid=`,
		"fuser -v /var/lib/etcd/member/snap/db":                     `F\.+m etcd`,
		"unshare --uts sh -c 'hostname other; hostname'":            "^other$",
		"sudo -u ops sudo id -u":                                    "^0$",
		"systemctl is-system-running --wait; systemctl -q --failed": "^running$",
		"find /etc /home /root /usr /var -uid 65534":                "^$",

		"cat /proc/self/uid_map": fmt.Sprintf(`^0 +%d +%d$`, realhost.FirstID, realhost.IDs),
		"for f in /proc/sys/kernel/{panic,core_pattern} /proc/sys/vm/drop_caches /proc/sysrq-trigger /.firedrill{,/firedrill}; do test ! -w $f || echo $f; done": "^$",
		"mknod /root/null c 1 3": "not permitted",
	} {
		if got := r.bash(m1, script); !regexp.MustCompile(want).MatchString(got) {
			t.Errorf("%s: got %q, want %s", script, got, want)
		}
	}
	entered, err := exec.Command("docker", "exec", r.rack.containerName("m1"), realhost.Program, "agent", "enter", "systemctl", "is-active", "etcd").CombinedOutput()
	r.Expect(string(entered)).To(Equal("active\n"), "%v", err)
}

func TestRealHostsHaveAFirewallBetweenEtcdAndItsClients(t *testing.T) {
	r, m1 := rootedHost(t, func(*layout.Cluster) {})
	for _, target := range []string{"REJECT", "DROP"} {
		rule := "INPUT ! -i lo -p tcp --dport 2379 -j " + target
		r.Expect(r.bash(m1, "iptables -A "+rule)).To(BeEmpty())
		r.Expect(health(m1)).Error().To(HaveOccurred(), target)
		r.Expect(r.bash(m1, "etcdctl endpoint health")).To(ContainSubstring("is healthy"))
		r.Expect(r.bash(m1, "iptables -D "+rule)).To(BeEmpty())
		r.awaitHealthy(m1)
	}
	r.Expect(r.bash(m1, "ip link set eth0 down; ip link set eth0 up")).To(BeEmpty())
	r.awaitHealthy(m1)
	r.Expect(r.bash(m1, "iptables -P INPUT DROP")).To(BeEmpty())
	r.Expect(m1.PowerOff(t.Context())).To(Succeed())
	r.Expect(m1.PowerOn(t.Context())).To(Succeed())
	r.awaitHealthy(m1)
}

func TestRealHostsEnforceTheSandboxOfAUnit(t *testing.T) {
	r, m1 := rootedHost(t, func(c *layout.Cluster) {
		m := &c.Members[0]
		m.SandboxPaths = []string{"/var/lib/etcd", "/run/audit", "/etc/passwd", "/mnt"}
		m.Files = append(m.Files, layout.File{Path: "/etc/systemd/system/etcd.service.d/sandbox.conf", Mode: 0o644, Content: []byte(
			"[Service]\nProtectSystem=strict\nReadWritePaths=/var/lib/etcd /run/audit /mnt\nReadOnlyPaths=/etc/passwd\n")})
	})
	const inSandbox = "nsenter -m -t $(systemctl show -P MainPID etcd) "
	r.Expect(r.bash(m1, inSandbox+"touch /run/audit/file /var/lib/file")).To(MatchRegexp(`^touch: .*/var/lib/file.*Read-only file system$`))
	r.Expect(r.bash(m1, "stat -c '%U %a' /var/lib/etcd /run/audit /etc/passwd /mnt")).To(Equal("etcd 700\netcd 755\nroot 644\nroot 755"))

	r.Expect(r.bash(m1, "rmdir /mnt")).To(BeEmpty())
	r.Expect(m1.PowerOff(t.Context())).To(Succeed())
	r.Expect(m1.PowerOn(t.Context())).To(Succeed())
	r.Eventually(r.bash).WithArguments(m1, "journalctl -u etcd").Should(ContainSubstring("226/NAMESPACE"), "a reboot repairs no path")
}

func TestRealHostsRunAnEtcdBelowVar(t *testing.T) {
	r, m1 := rootedHost(t, func(c *layout.Cluster) { c.Members[0].Program = "/var/packages/bin/etcd" })
	r.Expect(r.bash(m1, "stat -c %U /var/packages/bin/etcd; /var/packages/bin/etcd --version")).To(HavePrefix("root\netcd Version"))
}

func TestRealHostsWithAVolumeAreConfined(t *testing.T) {
	it := newImageTest(t, Options{})
	images := it.images(it.cluster(map[string]string{"Dockerfile": extendsHost + "VOLUME /var/lib/etcd\n"}))
	it.Expect(images.whyConfined).To(ContainSubstring("VOLUME"))

	sandboxed := it.cluster(map[string]string{"Dockerfile": extendsHost + "VOLUME /var/lib/etcd\n"})
	sandboxed.Members[0].Sandboxing = []string{"etcd.service:9: ProtectSystem=strict"}
	_, err := it.runtime.imagesOf(t.Context(), sandboxed)
	it.Expect(err).To(MatchError(ContainSubstring("cannot enforce the sandbox")))
}
