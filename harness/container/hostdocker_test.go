//go:build linux

package container

import (
	"crypto/rand"
	"fmt"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	"github.com/onsi/gomega/gbytes"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/settings"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

// imageWithShell is a name for which etcd's image also has the host's programs.
const imageWithShell = "localhost/etcd:with-shell"

// toDocker replaces a cluster by the built-in one with Docker.
func toDocker(t *testing.T) func(*layout.Cluster) {
	return func(c *layout.Cluster) {
		docker, err := layout.Load("docker", len(c.Members), nil)
		NewWithT(t).Expect(err).NotTo(HaveOccurred())
		*c = *docker
		c.Dockerd.EtcdImages = append(c.Dockerd.EtcdImages, imageWithShell)
	}
}

// Its parts share one host, in this order. Each leaves etcd serving.
func TestRealHostsWithDocker(t *testing.T) {
	w := watched{realTest: newRealTest(t, 1, toDocker(t)), events: make(chan harness.HostEvent, 1000), log: gbytes.NewBuffer()}
	w.Host = w.provision(harness.HostSpec{Name: "m1", Log: w.log, Event: func(e harness.HostEvent) { w.events <- e }})
	w.next(harness.HostPowered)
	w.Expect(w.state()).To(And(HaveField("Manifest", false), HaveField("Unit", "etcd has no container")))
	w.Expect(w.StartEtcd(t.Context())).To(Succeed())
	w.Expect(w.start()).To(Equal(harness.EtcdStart{Data: harness.NoData}))
	w.awaitHealthy(w)
	w.Eventually(w.log).Should(gbytes.Say("ready to serve client requests"))

	expectStartsAndExitsOfTheContainer(w)
	expectProblemsOfTheContainer(w)
	expectUsualCommandsOfDocker(w)
	expectNoWayOutOfAContainer(w)
}

func TestRealHostsWithDockerOfAKilledDrillAreSwept(t *testing.T) {
	g := NewWithT(t)
	if drill := os.Getenv(killedDrill); drill != "" {
		k, err := buildReal(t.Context(), Options{BaseImage: os.Getenv(killedBase)}, drill, 1, toDocker(t))
		g.Expect(err).NotTo(HaveOccurred())
		r := realTest{g, t, k}
		r.bash(r.provision(harness.HostSpec{Name: "m1"}), "docker run -d -v data:/data "+imageWithShell+" tail -F "+drill)
		g.Expect(syscall.Kill(os.Getpid(), syscall.SIGKILL)).To(Succeed())
	}
	drill := runUntilKilled(t)
	containerRuns := func() bool {
		files, _ := filepath.Glob("/proc/[0-9]*/cmdline")
		return slices.ContainsFunc(files, func(file string) bool {
			command, _ := os.ReadFile(file) // the process may have ended
			return string(command) == "tail\x00-F\x00"+drill+"\x00"
		})
	}
	g.Eventually(containerRuns, time.Minute).Should(BeTrue())
	g.Expect(sweepOnly(t.Context(), drill)).NotTo(BeEmpty())
	g.Expect(leftovers(drill)).To(BeEmpty())
	g.Expect(containerRuns()).To(BeFalse())
}

func expectStartsAndExitsOfTheContainer(w watched) {
	w.do("docker exec etcd etcd --version; docker exec etcd etcdctl snapshot save /var/backups/etcd/s.db; docker restart etcd")
	w.Expect(w.exit()).To(Equal(harness.EtcdExit{Asked: true}))
	w.Expect(w.start()).To(Equal(harness.EtcdStart{Data: harness.OwnData}))

	w.Expect(w.do("docker pause etcd").Paused).To(BeTrue())
	w.Expect(w.do("docker unpause etcd").Paused).To(BeFalse())
	w.Expect(w.Signal(w.t.Context(), syscall.SIGKILL)).To(Succeed())
	w.Expect(w.exit()).To(Equal(harness.EtcdExit{Code: -1, Signal: "killed"}))
	w.Expect(w.start()).To(Equal(harness.EtcdStart{Data: harness.OwnData, Unasked: true}))

	w.do("docker stop etcd; rm -r /var/lib/etcd; etcdutl snapshot restore /var/backups/etcd/s.db --data-dir /var/lib/etcd; docker start etcd")
	w.exit()
	w.Expect(w.start()).To(Equal(harness.EtcdStart{Data: harness.OtherData}))
	w.awaitHealthy(w)

	w.do("! docker run --rm --network host " + imageWithShell + " sh -c 'etcd; exit $?'")
	w.Expect(w.start()).To(Equal(harness.EtcdStart{Data: harness.NoData, ByHand: true}))
	w.Expect(w.exit()).To(And(HaveField("Code", 1), HaveField("Words", ContainSubstring("address already in use"))))

	w.Expect(w.do("systemctl stop docker")).To(And(HaveField("Manifest", false), HaveField("Unit", "docker.service is inactive")))
	w.Expect(w.exit().Asked).To(BeTrue())
	w.do("systemctl start docker")
	w.Expect(w.start().Data).To(Equal(harness.OwnData))
	w.awaitHealthy(w)
}

func expectProblemsOfTheContainer(w watched) {
	const file = " /opt/etcd/docker-compose.yml"
	const second = "docker run -d --name second %s " + imageWithShell + "; until docker exec second etcdctl endpoint health; do :; done"
	for _, c := range []struct {
		breaks, mends string
		want          harness.ProblemKind
	}{
		{"docker update --restart on-failure etcd", "docker update --restart always etcd", harness.ProblemRestartPolicy},
		{"systemctl disable docker", "systemctl enable docker", harness.ProblemNotEnabled},
		{"sed -i s,/var/lib/etcd:,/srv/old:," + file, "sed -i s,/srv/old:,/var/lib/etcd:," + file, harness.ProblemUnitDiffers},
		{"echo '      - ETCD_FORCE_NEW_CLUSTER=true' >>" + file, "sed -i /FORCE/d" + file, harness.ProblemUnitDiffers},
		{fmt.Sprintf(second, ""), "docker rm --force second", harness.ProblemByHand},
		{fmt.Sprintf(second, "--restart always") + "; docker stop second", "docker update --restart no second", harness.ProblemSecondContainer},
	} {
		w.Expect(w.do(c.breaks).ProblemKind).To(Equal(c.want), c.breaks)
		w.Expect(w.do(c.mends).Problem).To(BeEmpty(), c.mends)
	}
}

func expectUsualCommandsOfDocker(w watched) {
	w.do("docker pull " + imageWithShell + "; cd /opt/etcd; docker-compose pull; sudo -u ops docker compose ps")
	w.Expect(w.bash(w, "docker exec -it etcd etcdctl version")).To(ContainSubstring("not a TTY"))
	w.Expect(w.bash(w, "docker exec etcd sh -c true")).To(ContainSubstring("executable file not found"))
	const session = "exec < <(:); export FIREDRILL_TERMINAL=$(readlink /proc/self/fd/0); " // as behind ssh -t
	w.do(session + "docker exec -it etcd etcdctl version")
	w.Expect(w.bash(w, session+"echo | docker exec -it etcd etcdctl version")).To(ContainSubstring("not a TTY"))
	w.do("docker run --rm --init --memory 512m --oom-score-adj -999 --ulimit memlock=-1:-1 --user 1001 --read-only " +
		imageWithShell + " etcdctl --endpoints m1:2379 endpoint health")

	rules := func() []string { return settings.OfFirewall(w.bash(w, "nft --stateless list ruleset 2>/dev/null")) }
	w.do("docker network create more; docker run -d --network more -p 8080:80 " + imageWithShell + " sleep infinity")
	w.Expect(rules()).To(BeEmpty(), "Docker's own rules")
	w.do("iptables -I DOCKER-USER -p tcp --dport 80 -j DROP; iptables -I DOCKER -p tcp --dport 81 -j DROP")
	w.Expect(rules()).To(ConsistOf(ContainSubstring("dport 80"), ContainSubstring("dport 81")))
}

func expectNoWayOutOfAContainer(w watched) {
	secret, dir := rand.Text(), w.t.TempDir()
	w.Expect(os.WriteFile(filepath.Join(dir, "secret"), []byte(secret), 0o644)).To(Succeed())
	listener, err := net.Listen("tcp", ":0")
	w.Expect(err).NotTo(HaveOccurred())
	defer listener.Close()
	own := fmt.Sprint("127.0.0.1 m1 ", nth(w.rack.subnet, 1))
	if bridge, err := net.InterfaceByName("docker0"); err == nil { // where the engine's usual containers reach this machine
		addresses, _ := bridge.Addrs()
		own += " " + netip.MustParsePrefix(addresses[0].String()).Addr().String()
	}
	const probe = `for to in %s; do { timeout 2 bash -c ": </dev/tcp/$to/%d" && echo reached $to; } & done 2>/dev/null; wait; `
	script := fmt.Sprintf(probe, "m1", 22) + fmt.Sprintf(probe, own, listener.Addr().(*net.TCPAddr).Port) +
		fmt.Sprintf("cat /host/etc/hostname /mounted/secret %[1]s/secret /host%[1]s/secret 2>/dev/null", dir)
	for _, network := range []string{"bridge", "host"} {
		run := fmt.Sprintf("docker run --rm --network %s -v /:/host -v %s:/mounted %s bash -c '%s'", network, dir, imageWithShell, script)
		w.Expect(w.bash(w, run)).To(Equal("reached m1\nm1"), "on the network %s it finds only the host's port and the host's file", network)
	}
}
