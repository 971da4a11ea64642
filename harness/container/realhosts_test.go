//go:build linux

package container

import (
	"bytes"
	"context"
	"crypto/rand"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/moby/moby/client"
	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/fixtures/debian"
	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

// realTest is a rack of real hosts that is closed when its test ends.
type realTest struct {
	*WithT
	t    *testing.T
	rack *realRack
}

// newRealTest builds a rack for the cluster "systemd", after change has edited it.
func newRealTest(t *testing.T, members int, change func(*layout.Cluster)) realTest {
	return newRealTestWith(t, Options{}, members, change)
}

func newRealTestWith(t *testing.T, opt Options, members int, change func(*layout.Cluster)) realTest {
	needs.Declare(t, needs.Docker, needs.Slow)
	g := NewWithT(t)
	g.SetDefaultEventuallyTimeout(2 * time.Minute)
	g.SetDefaultEventuallyPollingInterval(100 * time.Millisecond)
	opt.BaseImage = debian.BaseImage(t)
	k, err := buildReal(t.Context(), opt, newDrill(), members, change)
	g.Expect(err).NotTo(HaveOccurred())
	t.Cleanup(func() {
		g.Expect(k.Close(t.Context(), false)).To(Succeed())
		g.Expect(k.runtime.engine.close()).To(Succeed())
	})
	return realTest{g, t, k}
}

func buildReal(ctx context.Context, opt Options, drill string, members int, change func(*layout.Cluster)) (*realRack, error) {
	cluster, err := layout.Load("systemd", members, nil)
	if err != nil {
		return nil, err
	}
	change(cluster)
	r, err := New(ctx, opt)
	if err != nil {
		return nil, err
	}
	rt, err := r.ForRealHosts(ctx, cluster)
	if err != nil {
		return nil, err
	}
	k, err := rt.Build(ctx, drill)
	if err != nil {
		return nil, err
	}
	return k.(*realRack), nil
}

func (r realTest) provision(spec harness.HostSpec) realhost.Host {
	r.t.Helper()
	host, err := r.rack.Provision(r.t.Context(), spec)
	r.Expect(err).NotTo(HaveOccurred())
	return host.(realhost.Host)
}

func (r realTest) workstation() realhost.Host {
	r.t.Helper()
	host, err := r.rack.Workstation(r.t.Context(), nil)
	r.Expect(err).NotTo(HaveOccurred())
	return host
}

// bash returns all output of a script that runs as root.
func (r realTest) bash(on harness.Host, script string) string {
	r.t.Helper()
	var out bytes.Buffer
	_, err := on.Exec(r.t.Context(), []string{"bash", "-c", script}, harness.Streams{Out: &out, Err: &out})
	r.Expect(err).NotTo(HaveOccurred())
	return strings.TrimSpace(out.String())
}

// health asks etcd through the host's client address.
func health(host harness.Host) (string, error) {
	client := http.Client{Timeout: 5 * time.Second, Transport: &http.Transport{DisableKeepAlives: true}}
	answer, err := client.Get("http://" + host.ClientAddress() + "/health")
	if err != nil {
		return "", err
	}
	defer answer.Body.Close()
	text, err := io.ReadAll(answer.Body)
	return string(text), err
}

func (r realTest) awaitHealthy(host harness.Host) {
	r.t.Helper()
	r.Eventually(health).WithArguments(host).Should(ContainSubstring(`"health":"true"`))
}

func TestRealHostsHaveNoWayOut(t *testing.T) {
	secret, home := rand.Text(), t.TempDir()
	r := newRealTest(t, 1, func(*layout.Cluster) {})
	t.Setenv("HOME", home)
	r.Expect(os.Mkdir(filepath.Join(home, ".ssh"), 0o700)).To(Succeed())
	r.Expect(os.WriteFile(filepath.Join(home, ".ssh", "id_ed25519"), []byte(secret), 0o600)).To(Succeed())
	listener, err := net.Listen("tcp", ":0")
	r.Expect(err).NotTo(HaveOccurred())
	defer listener.Close()
	port := listener.Addr().(*net.TCPAddr).Port
	addresses, err := net.InterfaceAddrs()
	r.Expect(err).NotTo(HaveOccurred())
	own := ""
	for _, a := range addresses {
		if address := netip.MustParsePrefix(a.String()).Addr(); address.IsLinkLocalUnicast() && address.Is6() {
			own += " " + address.String() + "%eth0"
		} else {
			own += " " + address.String()
		}
	}

	m1, desk := r.provision(harness.HostSpec{Name: "m1"}), r.workstation()
	probe := `for to in%s; do { timeout 2 bash -c ": </dev/tcp/$to/%d" && echo reached $to; } & done 2>/dev/null; wait`
	r.Expect(r.bash(desk, fmt.Sprintf(probe, " m1", 22))).To(Equal("reached m1"), "the probe finds an open port")
	for _, machine := range []harness.Host{m1, desk} {
		r.Expect(r.bash(machine, fmt.Sprintf(probe, own, port))).To(BeEmpty())
		const ofAgent = "-e ' " + realhost.NameServer + ":53 ' -e ' " + realhost.ContainerNameServer + ":53 '"
		r.Expect(r.bash(machine, "ss -Hlnu | grep -vF "+ofAgent+"; ip -br link | cut -d@ -f1 | cut -d' ' -f1")).
			To(Equal("lo\neth0"), "no name server but the agent, and no other link")
		r.Expect(r.bash(machine, "ls -d "+home+" 2>/dev/null; grep -rlsF "+secret+" /root /home /etc /tmp /run")).To(BeEmpty())
	}
	if r.rack.WhyConfined() == "" {
		r.Expect(r.bash(m1, "ip -d link | grep -c vxlan")).To(Equal("0"), "root cannot redirect the tunnel")
		for _, gateway := range []netip.Addr{nth(r.rack.subnet, 1), r.rack.endpoint(1)} {
			r.Expect(r.bash(m1, fmt.Sprintf("ip route replace default via %s dev eth0 onlink", gateway))).To(BeEmpty())
			r.Expect(r.bash(m1, fmt.Sprintf(probe, own, port))).To(BeEmpty(), "through %s", gateway)
		}
	}
	for _, a := range addresses {
		r.Expect(netip.MustParsePrefix(a.String()).Overlaps(r.rack.subnet)).To(BeFalse(), "this machine has an address on the network")
	}
	made, err := r.rack.runtime.engine.api.ContainerInspect(t.Context(), r.rack.containerName("m1"), client.ContainerInspectOptions{})
	r.Expect(err).NotTo(HaveOccurred())
	r.Expect(made.Container.HostConfig.Privileged).To(BeFalse())
	r.Expect(made.Container.Config.Labels).To(HaveKey(versionLabel), "testcontainers made it")
}

func TestRealHostsWithoutAUserNamespaceGiveNoProcessSysAdmin(t *testing.T) {
	r := newRealTestWith(t, Options{NoUserNamespace: true}, 1, func(*layout.Cluster) {})
	// The mask has NET_ADMIN, NET_RAW and SYS_ADMIN.
	const capable = `grep -s ^Cap /proc/[0-9]*/task/*/status | while read -r set bits; do (( 0x$bits & 0x203000 )) && echo $set; done`
	for _, machine := range []harness.Host{r.provision(harness.HostSpec{Name: "m1", Faultable: harness.Faultable{Disk: Supports(harness.Faultable{Disk: true}) == nil}}), r.workstation()} {
		r.Expect(r.bash(machine, capable)).To(BeEmpty())
		r.Expect(r.bash(machine, "unshare --user true")).To(ContainSubstring("Operation not permitted"))
		r.Expect(r.bash(machine, "rm -f /.firedrill/firedrill")).To(ContainSubstring("Read-only file system"))
		r.Expect(r.bash(machine, "touch "+realhost.AddressPath)).To(ContainSubstring("Read-only file system"))
		r.Expect(r.bash(machine, "mv /.firedrill /old")).To(ContainSubstring("busy"))
		r.Expect(machine.PowerOff(t.Context())).To(Succeed())
		r.Expect(machine.PowerOn(t.Context())).To(Succeed())
		r.Expect(r.bash(machine, capable)).To(BeEmpty())
	}
}

func TestRealHostsHaveTheNamesAndUsersOfTheirCluster(t *testing.T) {
	r := newRealTest(t, 2, func(c *layout.Cluster) {
		c.SSHUser = "operator"
		m := &c.Members[0]
		m.Hostname, m.Aliases, m.Address = "db1", []string{"db1.corp.example"}, netip.MustParseAddr("198.51.100.11")
		m.User, m.Group, m.DataDir = "store", "data", "/srv/store/etcd"
	})
	m1, m2, desk := r.provision(harness.HostSpec{Name: "m1"}), r.provision(harness.HostSpec{Name: "m2"}), r.workstation()
	r.Expect(m1.PeerAddress()).To(Equal("198.51.100.11"))
	r.Expect(r.bash(m1, "hostname; hostname -f; hostname -i; stat -c '%U:%G %a' /srv/store/etcd; systemctl is-enabled etcd; systemctl is-active etcd")).
		To(Equal("db1\ndb1.corp.example\n198.51.100.11\nstore:data 700\nenabled\ninactive"))
	for _, login := range []string{"m1", "root@db1", "operator@db1.corp.example", "-i /missing -o IdentitiesOnly=yes ops@198.51.100.11"} {
		for _, from := range []harness.Host{desk, m2} {
			r.Expect(r.bash(from, "sudo -u operator ssh -o BatchMode=yes "+login+" sudo hostname 2>/dev/null")).To(Equal("db1"), login)
		}
	}
	r.Expect(r.bash(desk, "ping -qc1 m1 >/dev/null && ssh m2 hostname")).To(Equal("m2"))
	r.Expect(r.bash(desk, "id -u ops; id -u operator")).To(Equal("60800\n60801"), "the workstation's users must not have the IDs of this machine's")
}

func TestRealHostsKeepTheirDiskAndAddressThroughPowerCuts(t *testing.T) {
	r := newRealTest(t, 1, func(c *layout.Cluster) {
		c.Members[0].Unenforced = []string{"tuning.conf"}
		c.Members[0].Files = append(c.Members[0].Files, layout.File{Path: "/etc/systemd/system/etcd.service.d/tuning.conf", Mode: 0o644, Content: []byte(
			"[Service]\nIOSchedulingClass=realtime\nIOSchedulingPriority=0\nNice=-10\nCPUSchedulingPolicy=fifo\nCPUSchedulingPriority=5\nOOMScoreAdjust=-999\n" +
				"LimitNOFILE=infinity\nLimitMEMLOCK=infinity\nProtectSystem=strict\nReadWritePaths=/var/lib/etcd\nPrivateTmp=yes\nPrivateDevices=yes\nPrivateUsers=yes\n" +
				"ProtectHostname=yes\nProtectKernelTunables=yes\nNoNewPrivileges=yes\nAmbientCapabilities=CAP_IPC_LOCK\nCapabilityBoundingSet=CAP_IPC_LOCK\nMemoryMax=8G\n")})
	})
	if err := Supports(harness.Faultable{Disk: true}); err != nil {
		t.Skip(err)
	}
	var mu sync.Mutex
	var power []harness.HostEventKind
	spec := harness.HostSpec{Name: "m1", Faultable: harness.Faultable{Disk: true, Network: true}, Event: func(e harness.HostEvent) {
		mu.Lock()
		defer mu.Unlock()
		if !strings.HasPrefix(string(e.Kind), "etcd") {
			power = append(power, e.Kind)
		}
	}}
	events := func() string { mu.Lock(); defer mu.Unlock(); return fmt.Sprint(power) }
	m1 := r.provision(spec)
	r.Expect(health(m1)).Error().To(HaveOccurred())
	r.Expect(m1.StartEtcd(t.Context())).To(Succeed())
	r.awaitHealthy(m1)
	r.Expect(r.bash(m1, "stat -c %U /var/lib/etcd/member; sudo -u ops ls /var/lib/etcd")).To(MatchRegexp("^etcd\n.*Permission denied"))

	r.bash(m1, "cd /var/lib; echo kept >synced; sync synced; echo lost >written; touch {/run,/tmp,/dev/shm}/mark; sed -i '$a # edited' /etc/hosts")
	r.Expect(m1.PowerOff(t.Context())).To(Succeed())
	r.Expect(health(m1)).Error().To(MatchError(syscall.ECONNREFUSED))
	r.Expect(m1.PowerOn(t.Context())).To(Succeed())
	r.awaitHealthy(m1)
	r.Expect(r.bash(m1, "cd /var/lib; cat synced written | tr -d '\\0'; ls {/run,/tmp,/dev/shm}/mark 2>/dev/null; tail -1 /etc/hosts")).To(Equal("kept\n# edited"))

	r.bash(m1, "echo kept >/var/lib/written; systemctl --no-block reboot")
	r.Eventually(events).Should(Equal("[host-on host-off host-on host-off host-on]"))
	r.awaitHealthy(m1)
	r.Expect(r.bash(m1, "cat /var/lib/written")).To(Equal("kept"))

	r.Expect(m1.Destroy(t.Context())).To(Succeed())
	next := r.provision(spec)
	r.Expect([]string{next.PeerAddress(), next.ClientAddress()}).To(Equal([]string{m1.PeerAddress(), m1.ClientAddress()}))
	r.Expect(r.bash(next, "ls -A /var/lib/etcd; systemctl is-active etcd")).To(Equal("inactive"))
}

// killedDrill names the drill of a child process that kills itself. killedBase is its base image.
const killedDrill, killedBase = "FIREDRILL_TEST_KILLED_DRILL", "FIREDRILL_TEST_KILLED_BASE"

func TestRealHostsOfAKilledDrillAreSwept(t *testing.T) {
	g := NewWithT(t)
	if drill := os.Getenv(killedDrill); drill != "" {
		k, err := buildReal(t.Context(), Options{BaseImage: os.Getenv(killedBase)}, drill, 1, func(*layout.Cluster) {})
		g.Expect(err).NotTo(HaveOccurred())
		r := realTest{g, t, k}
		r.reuseContainers()
		r.provision(harness.HostSpec{Name: "m1"})
		r.nextDrill().workstation() // beside the vacant container of m1
		g.Expect(syscall.Kill(os.Getpid(), syscall.SIGKILL)).To(Succeed())
	}
	drill := runUntilKilled(t)
	g.Expect(sweepOnly(t.Context(), drill)).To(ConsistOf("drill " + drill + ": removed 2 containers, 1 network, 2 volumes"))
	g.Expect(leftovers(drill)).To(BeEmpty())
}

// runUntilKilled runs the test in another process, which must kill itself, and returns the ID of its drill.
func runUntilKilled(t *testing.T) string {
	needs.Declare(t, needs.Docker, needs.Slow, needs.Alone) // the drill of another test would remove the leftovers
	RegisterTestingT(t)                                     // for leftovers
	drill := newDrill()
	child := exec.Command(ownExecutable, "-test.run=^"+t.Name()+"$")
	child.Env = append(os.Environ(), killedDrill+"="+drill, killedBase+"="+debian.BaseImage(t))
	out, err := child.CombinedOutput()
	Expect(err).To(MatchError("signal: killed"), "%s", out)
	return drill
}
