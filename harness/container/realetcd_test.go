//go:build linux

package container

import (
	"fmt"
	"strings"
	"syscall"
	"testing"

	. "github.com/onsi/gomega"
	"github.com/onsi/gomega/gbytes"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

// watched is a cluster of one under systemd, with the events of its host.
type watched struct {
	realTest
	realhost.Host
	events chan harness.HostEvent
	log    *gbytes.Buffer
}

// newWatched returns when etcd serves for the first time.
func newWatched(t *testing.T, parts harness.Faultable) watched {
	return watch(newRealTest(t, 1, func(*layout.Cluster) {}), parts)
}

func watch(r realTest, parts harness.Faultable) watched {
	w := watched{realTest: r, events: make(chan harness.HostEvent, 1000), log: gbytes.NewBuffer()}
	w.Host = w.provision(harness.HostSpec{Name: "m1", Faultable: parts, Log: w.log, Event: func(e harness.HostEvent) { w.events <- e }})
	w.next(harness.HostPowered)
	w.Expect(w.do("systemctl reset-failed etcd").Manifest).To(BeFalse(), "the unit is loaded, and stopped")
	w.Expect(w.StartEtcd(r.t.Context())).To(Succeed())
	w.Expect(w.start()).To(Equal(harness.EtcdStart{Data: harness.NoData}))
	w.awaitHealthy(w)
	return w
}

// next returns the next event, which must be of this kind.
func (w watched) next(kind harness.HostEventKind) (e harness.HostEvent) {
	w.t.Helper()
	w.Eventually(w.events).Should(Receive(&e), "no %s", kind)
	w.Expect(e.Kind).To(Equal(kind), e.Text)
	return e
}

// start returns the next start, without the IDs.
func (w watched) start() harness.EtcdStart {
	w.t.Helper()
	start := *w.next(harness.EtcdStarted).Start
	start.ClusterID, start.MemberID = 0, 0
	return start
}

func (w watched) exit() harness.EtcdExit {
	w.t.Helper()
	return *w.next(harness.EtcdExited).Exit
}

func (w watched) state() harness.EtcdState {
	w.t.Helper()
	state, err := w.Etcd(w.t.Context())
	w.Expect(err).NotTo(HaveOccurred())
	return state
}

// do runs a script that must succeed, and returns the state after it.
func (w watched) do(script string) harness.EtcdState {
	w.t.Helper()
	w.Expect(w.bash(w, "set -e\n"+script+"\necho succeeded")).To(ContainSubstring("succeeded"))
	return w.state()
}

func TestRealHostsReportStartsAndExitsOfTheUnit(t *testing.T) {
	w := newWatched(t, harness.Faultable{})
	w.Eventually(w.log).Should(gbytes.Say("ready to serve client requests"))
	w.Expect(w.state()).To(And(HaveField("DataDir", "/var/lib/etcd"), HaveField("Problem", "")))

	w.do("etcd --version; etcd --help; etcdctl snapshot save /root/s.db; systemctl restart etcd")
	w.Expect(w.exit()).To(Equal(harness.EtcdExit{Code: -1, Signal: "terminated", Asked: true}))
	w.Expect(w.start()).To(Equal(harness.EtcdStart{Data: harness.OwnData}))

	w.Expect(w.Signal(t.Context(), syscall.SIGSTOP)).To(Succeed())
	w.Expect(w.state().Paused).To(BeTrue())
	w.Expect(w.Signal(t.Context(), syscall.SIGKILL)).To(Succeed())
	w.Expect(w.exit()).To(Equal(harness.EtcdExit{Code: -1, Signal: "killed"}))
	w.Expect(w.state().Manifest).To(BeTrue(), "systemd is about to restart it")
	w.Expect(w.start()).To(Equal(harness.EtcdStart{Data: harness.OwnData, Unasked: true}))
	w.awaitHealthy(w)

	t.Log("a restore under the running etcd")
	w.do(`mv /var/lib/etcd /var/lib/old; etcdutl snapshot restore /root/s.db --data-dir /var/lib/etcd
		chown -R etcd: /var/lib/etcd; systemctl restart etcd`)
	w.exit()
	w.Expect(w.start()).To(Equal(harness.EtcdStart{Data: harness.OtherData}))

	t.Log("a forgotten chown, until the start limit")
	w.do(`mkdir /etc/systemd/system/etcd.service.d
		printf '[Unit]\nStartLimitIntervalSec=1h\nStartLimitBurst=2\n' >/etc/systemd/system/etcd.service.d/limit.conf
		systemctl daemon-reload; systemctl stop etcd; systemctl reset-failed etcd; rm -rf /var/lib/etcd
		etcdutl snapshot restore /root/s.db --data-dir /var/lib/etcd; ! systemctl start etcd`)
	w.Expect(w.exit().Asked).To(BeTrue())
	w.Expect(w.start()).To(Equal(harness.EtcdStart{Data: harness.OtherData}))
	w.Expect(w.exit()).To(And(HaveField("Code", 1), HaveField("Asked", false), HaveField("Words", ContainSubstring("permission denied"))))
	w.Expect(w.start().Unasked).To(BeTrue())
	w.exit()
	w.Eventually(w.state).Should(And(HaveField("Manifest", false), HaveField("Unit", "etcd.service is failed")))

	t.Log("a unit that fails without etcd")
	w.do("chown -R etcd: /var/lib/etcd; mv /etc/default/etcd /root; systemctl reset-failed; ! systemctl start etcd; systemctl stop etcd")
	w.Expect(w.exit().Words).To(ContainSubstring("Failed to load environment files"))
	w.Expect(w.do("mv /root/etcd /etc/default").Starts).To(Equal(6))
	w.Expect(w.StartEtcd(t.Context())).To(Succeed())
	w.awaitHealthy(w)
	w.Expect(w.StopEtcd(t.Context())).To(Succeed())
	w.Expect(w.state()).To(And(HaveField("PID", 0), HaveField("Manifest", false), HaveField("LastExit.Asked", true)))
}

func TestRealHostsDoNotTakeANewLogForARestore(t *testing.T) {
	w := newWatched(t, harness.Faultable{})
	w.do("systemctl stop etcd; rm /var/lib/etcd/member/wal/* /var/lib/etcd/member/snap/*; systemctl start etcd")
	w.exit()
	w.Expect(w.start()).To(Equal(harness.EtcdStart{Data: harness.NoData}))
	w.do("systemctl restart etcd")
	w.exit()
	w.Expect(w.start()).To(Equal(harness.EtcdStart{Data: harness.OwnData}))
}

func TestRealHostsFindAnEtcdThatTheUnitWouldNotStart(t *testing.T) {
	w := newWatched(t, harness.Faultable{})
	for _, step := range []struct{ script, problem string }{
		{"systemctl disable etcd", "is not enabled"},
		{"systemctl enable etcd; sed -i s/STATE=new/STATE=existing/ /etc/default/etcd", "^$"},
		{"echo ETCD_DATA_DIR=/srv/other >>/etc/default/etcd", `would start etcd with data-dir "/srv/other"`},
		{"sed -i '$d' /etc/default/etcd; echo '# edited' >>/etc/systemd/system/etcd.service", "daemon-reload"},
		{"systemctl daemon-reload", "^$"},
	} {
		w.Expect(w.do(step.script).Problem).To(MatchRegexp(step.problem), step.script)
	}

	const byHand = "set -a; . /etc/default/etcd; runuser -u etcd -- %s --force-new-cluster &"
	w.do("systemctl stop etcd; " + fmt.Sprintf(byHand, "/usr/local/bin/etcd"))
	w.exit()
	w.Expect(w.start()).To(Equal(harness.EtcdStart{Data: harness.OwnData, Forced: true, Joins: true, ByHand: true}))
	w.awaitHealthy(w)
	first := w.state()
	w.Expect(first).To(HaveField("Problem", ContainSubstring("was not started by the unit")))

	t.Log("a second etcd finds its ports taken")
	w.do("! systemctl start etcd; systemctl stop etcd")
	w.Expect(w.start().BeginsAnew()).To(BeFalse())
	w.Expect(w.exit().Words).To(ContainSubstring("address already in use"))
	w.Expect(w.state().PID).To(Equal(first.PID))

	w.bash(w, "pkill -9 -f etcd")
	w.Eventually(w.events).Should(Receive(HaveField("Exit", HaveValue(HaveField("Unknown", true)))))
	w.Eventually(w.state).Should(HaveField("Manifest", false))

	t.Log("an etcd that passes the shim by")
	w.do(fmt.Sprintf(byHand, realhost.EtcdDir+"/etcd"))
	w.next(harness.EtcdUnobserved)
}

func TestRealHostsCutOffAnEtcdWithAConfigurationFileThroughAReboot(t *testing.T) {
	for name, opt := range map[string]Options{"by the kernel": {}, "by the relay": {NoUserNamespace: true}} {
		t.Run(name, func(t *testing.T) { cutOffThroughAReboot(t, opt) })
	}
}

func cutOffThroughAReboot(t *testing.T, opt Options) {
	w := watch(newRealTestWith(t, opt, 1, func(*layout.Cluster) {}), harness.Faultable{Network: true})
	const config = "name: m1\ndata-dir: /var/lib/etcd\nlisten-client-urls: http://0.0.0.0:2379\nadvertise-client-urls: http://m1:2379\n"
	w.do("install -o etcd -m 600 /dev/null /etc/etcd.yml; echo ETCD_CONFIG_FILE=/etc/etcd.yml >/etc/default/etcd")
	w.Expect(w.Upload(t.Context(), "/etc/etcd.yml", 0o600, strings.NewReader(config))).To(Succeed())
	w.bash(w, "killall -q firedrill; reboot")
	w.Expect(w.exit().Asked).To(BeTrue())
	w.next(harness.HostUnpowered)
	w.next(harness.HostPowered)
	w.Expect(w.start()).To(Equal(harness.EtcdStart{Data: harness.OwnData, Unasked: true}))
	w.awaitHealthy(w)

	w.Expect(w.bash(w, "ss -Hltn sport = 22379") != "").To(Equal(opt.NoUserNamespace), "only the relay moves etcd's port")

	impairable := w.Host.(harness.Impairable)
	w.Expect(impairable.Impair(t.Context(), harness.Impairment{Link: &harness.LinkFault{Cut: true}})).To(Succeed())
	w.Expect(health(w)).To(ContainSubstring("true"), "the drill's clients are no peers")
	w.Expect(impairable.Impair(t.Context(), harness.Impairment{Link: &harness.LinkFault{Cut: true, Clients: true}})).To(Succeed())
	w.Expect(health(w)).Error().To(HaveOccurred())

	w.bash(w, "rm -rf /var/lib/* /var/log/*; poweroff")
	w.exit()
	w.next(harness.HostUnpowered)
	w.Expect(w.Etcd(t.Context())).Error().To(MatchError(harness.ErrHostOff))
}
