//go:build linux

package crictl

import (
	"context"
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	"github.com/onsi/gomega/gbytes"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/kubelet"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/etcdconfig"
)

const apiserver = `{apiVersion: v1, kind: Pod, metadata: {name: kube-apiserver, namespace: kube-system, labels: {tier: control-plane}},
  spec: {containers: [{name: kube-apiserver, image: apiserver}]}}`

// node is a real host's kubelet on this machine, with its units running. Its etcd is a script that prints and sleeps.
type node struct {
	*WithT
	*kubelet.Kubelet
	t           *testing.T
	dir         string
	journal     *gbytes.Buffer
	stopKubelet func()
}

type anyThread struct{}

func (anyThread) Start(start func() error) error { return start() }

func newNode(t *testing.T, hold bool) *node {
	n := &node{WithT: NewWithT(t), t: t, dir: t.TempDir()}
	n.SetDefaultEventuallyTimeout(time.Minute)
	t.Chdir(n.dir) // the path of a socket must be short
	n.write("etcd", "#!/bin/sh\necho first $$; echo last $$; exec sleep 3600\n")
	n.write("manifests/store.yml", harness.Manifest("m1", []string{"data-dir=/var/lib/etcd"}))
	n.write("manifests/kube-apiserver.yaml", apiserver)
	n.write("wants/kubelet.service", "")
	n.write("wants/containerd.service", "")
	n.write("config.yaml", kubeletConfig)
	settings, err := kubelet.GivenSettings(settingsFiles, "given", true)
	n.Expect(err).NotTo(HaveOccurred())
	ready := make(chan struct{})
	close(ready)
	n.Kubelet = kubelet.New(kubelet.Config{
		Grace: time.Minute, ManifestDir: n.dir + "/manifests", LogPath: "log", Parent: anyThread{}, Ready: ready,
		Forward: func(p etcdconfig.Process) (args, env []string, closePorts func()) { return p.Args, p.Env, func() {} },
		Node:    &kubelet.Node{Program: n.dir + "/etcd", WantsDir: "wants", Hold: hold, Settings: settings},
	})
	listener, err := net.Listen("unix", "socket")
	n.Expect(err).NotTo(HaveOccurred())
	var work sync.WaitGroup
	work.Go(func() { n.Run(t.Context(), t.Context()) })
	work.Go(func() { n.Serve(t.Context(), listener) })
	work.Go(func() { _ = kubelet.RunUnit(t.Context(), "socket", "containerd", io.Discard) })
	t.Cleanup(func() { _ = listener.Close(); work.Wait() })
	n.startKubelet()
	return n
}

func (n *node) write(name, content string) {
	n.Expect(os.MkdirAll(filepath.Dir(name), 0o755)).To(Succeed())
	n.Expect(os.WriteFile(name, []byte(content), 0o700)).To(Succeed())
}

func (n *node) startKubelet() {
	ctx, stop := context.WithCancel(n.t.Context())
	journal := gbytes.NewBuffer()
	n.journal = journal
	go func() { _ = kubelet.RunUnit(ctx, "socket", "kubelet", journal) }()
	n.Eventually(journal).Should(gbytes.Say("Static Pods"))
	n.Eventually(n.state).Should(HaveField("Problem", ""))
	n.stopKubelet = func() {
		stop()
		n.Eventually(n.state).Should(HaveField("Problem", ContainSubstring("kubelet.service is not running")))
	}
}

// state returns etcd's state after the kubelet has looked at the manifests.
func (n *node) state() harness.EtcdState {
	n.Settle(n.t.Context())
	status, _ := n.History.Latest()
	return status.State
}

// crictl returns the output of both streams, after it has checked the exit code.
func (n *node) crictl(code int, args string) string {
	n.t.Helper()
	var out strings.Builder
	got := Command{Socket: "socket", LogPath: "log", Streams: harness.Streams{Out: &out, Err: &out}}.Run(strings.Fields(args))
	n.Expect(got).To(Equal(code), "crictl %s: %s", args, &out)
	return out.String()
}

func TestStoppedKubeletLeavesPodsAsTheyAre(t *testing.T) {
	n := newNode(t, false)
	pid := n.state().PID
	n.Expect(pid).NotTo(BeZero())
	n.stopKubelet()
	n.startKubelet()
	n.stopKubelet()
	n.Expect(os.Rename("manifests", "parked")).To(Succeed())
	n.Expect(n.state().PID).To(Equal(pid))
	n.Expect(strings.Fields(n.crictl(0, "ps -q"))).To(HaveLen(2))

	n.startKubelet()
	n.Expect(n.state().PID).To(BeZero())
	n.Expect(n.crictl(0, "ps -aq") + n.crictl(0, "pods -q")).To(BeEmpty())
}

func TestOnlyARunningKubeletRestartsEtcd(t *testing.T) {
	n := newNode(t, false)
	first := n.crictl(0, "ps -q --name etcd")
	n.Expect(n.crictl(0, "stop "+first)).To(Equal(first))
	n.Expect(n.state()).To(And(HaveField("Starts", 2), HaveField("LastExit.Signal", "killed"), HaveField("LastExit.Asked", true)))
	n.Expect(n.crictl(0, "ps -a --name etcd")).To(MatchRegexp(`Running +etcd +1 .*\n.*Exited +etcd +0 `))
	n.Expect(n.crictl(0, "inspect -o json "+first)).To(ContainSubstring(`"exitCode": 137`))

	n.stopKubelet()
	n.Expect(n.Signal(t.Context(), syscall.SIGKILL)).To(Succeed())
	n.Eventually(n.state).Should(HaveField("Exits", 2))
	n.Expect(n.state().Starts).To(Equal(2))
	n.startKubelet()
	n.Expect(n.state().Starts).To(Equal(3))
}

func TestHeldPodStartsAfterAnOperatorAction(t *testing.T) {
	for name, act := range map[string]func(*node){
		"StartEtcd": func(n *node) { n.Expect(n.StartEtcd(n.t.Context())).To(Succeed()) },
		"restart":   func(n *node) { n.stopKubelet(); n.startKubelet() },
		"containerd": func(n *node) {
			go func() { _ = kubelet.RunUnit(n.t.Context(), "socket", "containerd", io.Discard) }()
			n.Eventually(n.state).Should(HaveField("Starts", 1))
		},
		"move": func(n *node) { n.Expect(os.Rename("manifests/store.yml", "manifests/etcd.yaml")).To(Succeed()) },
	} {
		t.Run(name, func(t *testing.T) {
			n := newNode(t, true)
			n.write("manifests/kube-apiserver.yaml", apiserver+"\n")
			n.Expect(n.state()).To(And(HaveField("Starts", 0), HaveField("Manifest", false)))
			act(n)
			n.Expect(n.state()).To(And(HaveField("Starts", 1), HaveField("Manifest", true)))
			changes, _ := n.History.Since(0)
			for _, c := range changes {
				if c.Event != nil && c.Event.Start != nil {
					n.Expect(c.Event.Start.Unasked).To(BeFalse(), "clients follow only a start that somebody asked for")
				}
			}
			n.Expect(n.StopEtcd(t.Context())).To(Succeed())
			n.Expect(n.state()).To(And(HaveField("PID", 0), HaveField("Starts", 1), HaveField("Manifest", false)))
		})
	}
}

func TestHeldPodStartsOnRestoredDataThatAreLeftAlone(t *testing.T) {
	n := newNode(t, true)
	n.write("manifests/store.yml", strings.Replace(harness.Manifest("m1", []string{"data-dir=/var/lib/etcd"}), "path: /var/lib/etcd", "path: "+n.dir+"/data", 1))
	n.Eventually(n.state).Should(HaveField("Starts", 1))
	n.write("data/member/wal/0.wal", "old")
	n.Expect(n.StopEtcd(t.Context())).To(Succeed())
	n.write("data/member/wal/0.wal", "damaged by a fault")
	n.Consistently(n.state, 2500*time.Millisecond).Should(HaveField("Starts", 1))

	n.Expect(os.RemoveAll("data")).To(Succeed())
	n.state()
	n.write("data/member/wal/0.wal", "restored")
	n.Consistently(func() harness.EtcdState {
		n.Expect(os.Chown("data/member", os.Getuid(), os.Getgid())).To(Succeed())
		return n.state()
	}, 2500*time.Millisecond).Should(HaveField("Starts", 1))
	n.Eventually(n.state).Should(And(HaveField("Starts", 2), HaveField("Manifest", true)))
}

func TestExecRunsOnlyTheDrillsWrapperFromThePath(t *testing.T) {
	n := newNode(t, false)
	n.write("etcdtool", "")
	n.write("bin/etcdutl", "")
	n.Expect(os.Symlink("../etcdtool", "bin/etcdctl")).To(Succeed())
	t.Setenv("PATH", n.dir+"/bin")
	c := container{etcdDir: "/image"}
	n.Expect([]string{c.tool("etcdctl"), c.tool("etcdutl"), c.tool("etcd")}).To(HaveExactElements(n.dir+"/bin/etcdctl", "/image/etcdutl", "/image/etcd"))
}

func TestDisabledKubeletAndBadManifestsAreReported(t *testing.T) {
	n := newNode(t, false)
	n.Expect(os.Remove("wants/kubelet.service")).To(Succeed())
	n.Expect(n.state().Problem).To(ContainSubstring("kubelet.service is not enabled"))
	n.write("manifests/kube-apiserver.yaml", "kind: Deployment")
	n.Eventually(n.journal).Should(gbytes.Say(`Could not process manifest file .*/kube-apiserver.yaml: its kind is "Deployment"`))
}

func TestListsAndLogs(t *testing.T) {
	n := newNode(t, false)
	n.Expect(n.crictl(0, "--runtime-endpoint unix:///var/run/containerd/containerd.sock ps --name api")).To(MatchRegexp(
		`^CONTAINER {11}IMAGE +CREATED +STATE +NAME +ATTEMPT +POD ID +POD +NAMESPACE\n\w{13} +\w{13} +.* ago +Running +kube-apiserver +0 +\w{13} +kube-apiserver-\S+ +kube-system\n$`))
	n.Expect(n.crictl(0, "pods --state Ready --name api --label tier=control-plane")).To(MatchRegexp(
		`^POD ID +CREATED +STATE +NAME +NAMESPACE +ATTEMPT +RUNTIME\n\w{13} +.* ago +Ready +kube-apiserver-\S+ +kube-system +0 +\(default\)\n$`))
	n.Expect(n.crictl(0, "ps -o json --label tier=control-plane")).To(MatchJSON(`{"containers": []}`))
	n.Expect(n.crictl(0, "ps -o json --label io.kubernetes.container.name=etcd")).To(ContainSubstring(`"state": "CONTAINER_RUNNING"`))

	n.Expect(n.crictl(0, "version")).To(ContainSubstring("RuntimeName:  containerd"))

	first := n.crictl(0, "ps -q --name etcd")[:13]
	n.Eventually(func() string { return n.crictl(0, "logs --tail 1 "+first) }).Should(MatchRegexp(`^last \d+\n$`))
	n.crictl(0, "stop -t 60 "+first)
	second := n.crictl(0, "ps -q --name etcd")
	n.Eventually(func() string { return n.crictl(0, "logs "+second) }).Should(MatchRegexp(`^first \d+\nlast \d+\n$`))
	n.Expect(n.crictl(0, "logs "+first)).To(And(MatchRegexp(`^first \d+\nlast \d+\n$`), Not(Equal(n.crictl(0, "logs "+second)))))
}

func TestRemovalAndBadCommands(t *testing.T) {
	n := newNode(t, false)
	etcd, pod := n.crictl(0, "ps -q --name etcd"), n.crictl(0, "pods -q --name etcd")
	for args, want := range map[string]string{
		"rmi x": `unknown command "rmi"`, "ps --wide": "lacks this call", "inspect -o yaml": "lacks this call", "ps --state up": "should be one of", "ps --name (": "regexp",
		"stop": "at least one", "stop nothing": "not found", "rm " + etcd: "stop it first", "rmp " + pod: "stop it first", "logs": "cannot be empty",
	} {
		n.Expect(n.crictl(1, args)).To(ContainSubstring(want))
	}
	n.stopKubelet()
	n.Expect(n.crictl(0, "stopp "+pod)).To(Equal("Stopped sandbox " + pod))
	n.Expect(n.crictl(1, "exec "+etcd+" etcdctl version")).To(ContainSubstring("CONTAINER_EXITED"))
	n.Expect(n.crictl(0, "rm "+etcd)).To(Equal(etcd))
	n.Expect(n.crictl(0, "pods -q --state notready")).To(Equal(pod))
	n.crictl(0, "rmp -fa")
	n.Expect(n.crictl(0, "ps -aq") + n.crictl(0, "pods -q")).To(BeEmpty())
}

func TestACallThatTheOriginalRefusesHasNoEffect(t *testing.T) {
	n := newNode(t, false)
	etcd, pod := n.crictl(0, "ps -q --name etcd"), n.crictl(0, "pods -q --name etcd")
	for args, want := range map[string]string{
		"exec -it " + etcd + " etcdctl version":   "input is not a terminal",
		"exec -i -t " + etcd + " etcdctl version": "input is not a terminal",
		"exec --tty " + etcd + " etcdctl version": "tty=true must be specified with interactive=true",
		"stop --all " + etcd:                      "cannot specify CONTAINER-ID(s) when using --all",
		"stop nothing " + etcd:                    "not found",
		"ps -a --all":                             "two forms of the same flag",
		"ps --label a=b=c":                        "incorrectly specified label",

		"stop --force " + etcd:          lacks,
		"stop -t60 " + etcd:             lacks,
		"stop " + etcd + " --timeout 5": lacks,
		"rm " + etcd + " --force":       lacks,
		"rm -f --timeout 5 " + etcd:     lacks,
		"stopp --all":                   lacks,
		"stopp -t 5 " + pod:             lacks,
		"rmp -f -t 5 " + pod:            lacks,
		"pods --all":                    lacks,
		"ps -ojson":                     lacks,
		"inspect " + etcd + " -o json":  lacks,
		"pull --creds a:b etcd":         lacks,

		"exec " + n.crictl(0, "ps -q --name kube-apiserver") + " true": lacks,

		"-r unix:///var/run/dockershim.sock stop " + etcd: lacks,
		"--image-endpoint tcp://localhost:1 ps":           lacks,
	} {
		n.Expect(n.crictl(1, args)).To(ContainSubstring(want), args)
	}
	for _, args := range []string{"", "ps etcd", "pods etcd", "version 1", "logs " + etcd + " --tail 1", "exec " + etcd, "rm", "stopp"} {
		n.Expect(n.crictl(0, args)).To(ContainSubstring("has ps, pods"), "the original only prints its help for %q", args)
	}
	n.Expect(n.crictl(0, "ps -q -name etcd")).To(Equal(etcd))

	t.Setenv("CONTAINER_RUNTIME_ENDPOINT", "unix:///run/crio/crio.sock")
	n.Expect(n.crictl(1, "ps")).To(ContainSubstring(lacks))
}

func TestExecAtATerminalHasOneOutputWithCarriageReturns(t *testing.T) {
	n := newNode(t, false)
	n.write("etcdctl", "#!/bin/sh\necho out; echo err >&2\n")
	var out strings.Builder
	streams := harness.Streams{Out: terminal{&out}}
	streams.Err = streams.Out
	n.Expect(container{root: n.dir, etcdDir: n.dir}.run(process{args: []string{"etcdctl"}, dir: "/", streams: streams})).To(Succeed())
	n.Expect(out.String()).To(Equal("out\r\nerr\r\n"))
}

func TestTheNodesOwnEndpointWorksAndAnotherIsReported(t *testing.T) {
	n := newNode(t, false)
	n.write("crictl.yaml", "runtime-endpoint: unix:///run/crio/crio.sock\n")
	reports := 0
	c := Command{Socket: "socket", ConfigPath: "crictl.yaml", Streams: harness.Streams{Out: io.Discard, Err: io.Discard}, Unsupported: func() { reports++ }}
	n.Expect(c.Run([]string{"-r", "unix:///var/run/crio/crio.sock", "ps"})).To(BeZero())
	n.Expect(c.Run([]string{"-r", "unix:///run/k3s/containerd/containerd.sock", "ps"})).To(Equal(1))
	n.Expect(reports).To(Equal(1))
}
