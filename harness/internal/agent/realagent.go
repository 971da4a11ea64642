//go:build linux

package agent

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/signal"
	"path"
	"runtime"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/disk"
	realboot "github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/boot"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/handover"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/kubelet"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/shell"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/systemd"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/unreached"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/realstep"
)

// runReal is the agent's main function in a system container (a host or the workstation). It runs until the host is powered
// off.
func runReal(of realhost.Boot) error {
	if err := checkStartedByBoot(); err != nil {
		return err
	}
	unix.Umask(0o022)
	runtime.GOMAXPROCS(1) // relaying a client request costs less than waking a second thread
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGTERM, syscall.SIGINT, syscall.SIGHUP)
	calls, err := listenForAll(realhost.BastionSocket)
	if err != nil {
		return err
	}
	a := newAgent(ServeOptions{Host: of.Name})
	a.exec = shell.ExecProgram
	a.shell.ToolDir = realhost.EtcdDir
	a.faultable.mount = inheritedDisk
	a.faultable.dir = of.Disk
	if of.UserNamespace {
		clients, err := realboot.ConnectClients(of)
		if err != nil {
			return fmt.Errorf("connect the clients: %w", err)
		}
		a.dial = clients.Dial
		a.faultable.newShapers = clients.NewShapers
		if err := realboot.KeepRoute(); err != nil {
			return fmt.Errorf("watch eth0: %w", err)
		}
	}
	if err := a.superviseReal(of); err != nil {
		return err
	}
	if err := startDockerProxy(); err != nil {
		return fmt.Errorf("start the proxy for Docker: %w", err)
	}
	if of.S3 != nil {
		if err := serveBuckets(*of.S3); err != nil {
			return err
		}
	}
	if err := unreached.Start(a.power, of.ShortNames, reportToDrill); err != nil {
		fmt.Fprintln(os.Stderr, "firedrill: failed look-ups are not recorded:", err)
	}
	watchUtilities(a.power, "/", of.GuessedUtilities, reportToDrill)
	sessions, err := listen(realhost.AgentSocket)
	if err != nil {
		return err
	}
	go realhost.Serve(calls, a.forwardCall)
	go a.runUntilShutdown(signals)
	go a.stopIfAbandoned(stopRealHost)
	return accept(a.power, handover.Listener{Listener: sessions}, a)
}

// reportTimeout is shorter than the 5 s timeout of a DNS lookup.
const reportTimeout = 4 * time.Second

// reportToDrill sends a notification, and waits until it is recorded.
func reportToDrill(step realstep.Step) {
	conn, err := net.Dial("unix", realhost.BastionSocket)
	if err != nil {
		return // the machine shuts down
	}
	_ = conn.SetDeadline(time.Now().Add(reportTimeout)) // it fails only on a closed connection
	if end, _ := realstep.Begin(conn, "", step); end != nil {
		end(realstep.Result{})
	}
}

// kubeletSocket is the simulated kubelet's socket. The agent's umask restricts it to root, like containerd's socket.
const kubeletSocket = realhost.RunDir + "/kubelet.sock"

// kubeletSettingsPath keeps the settings that the node's kubelet was given, across reboots.
const kubeletSettingsPath = "/usr/local/lib/firedrill/kubelet-settings.json"

// newRealKubelet returns the simulated kubelet for a system container. It serves the stub units and crictl until the process
// exits.
func newRealKubelet(config kubelet.Config, of realhost.Boot) *kubelet.Kubelet {
	listener, err := listen(kubeletSocket)
	if err != nil {
		os.Exit(exitStatus(err))
	}
	config = onNode(config, of)
	if config.Node.Settings, err = kubelet.GivenSettings(kubelet.SettingsFiles, kubeletSettingsPath, config.Node.Hold); err != nil {
		os.Exit(exitStatus(fmt.Errorf("record the kubelet's settings: %w", err)))
	}
	k := kubelet.New(config)
	go k.Serve(context.Background(), listener)
	return k
}

// onNode completes the kubelet configuration for a system container.
func onNode(config kubelet.Config, of realhost.Boot) kubelet.Config {
	_, later := os.Stat(realhost.FirstBootPath)
	config.ManifestDir = path.Dir(cmp.Or(of.Manifest, harness.ManifestPath))
	config.Node = &kubelet.Node{Program: realhost.EtcdDir + "/etcd", WantsDir: "/etc/systemd/system/multi-user.target.wants", Hold: later == nil}
	return config
}

// balanceAPIServers makes this machine the control-plane endpoint of the Kubernetes nodes, if there are any.
func balanceAPIServers(ctx context.Context, of realhost.Boot) error {
	if of.Nodes == nil {
		return nil
	}
	var servers []string
	for _, node := range of.Nodes {
		servers = append(servers, net.JoinHostPort(node, layout.APIServerPort))
	}

	onlyWhileReady := map[string]bool{layout.APIServerPort: false} // by port
	if e := of.ControlPlane; e != nil {
		onlyWhileReady[e.Port] = e.OnlyWhileReady
	}
	for port := range onlyWhileReady {
		listener, err := net.Listen("tcp4", ":"+port)
		if err != nil {
			return err
		}
		if onlyWhileReady[port] {
			_ = listener.Close() // it has shown that the port is free
			go balanceWhileReady(ctx, ":"+port, servers)
		} else {
			go balance(ctx, listener, servers)
		}
	}
	return nil
}

// inheritedDisk connects to the FUSE server that was started at boot, through the inherited descriptors 3 and 4.
func inheritedDisk() (*disk.Disk, error) {
	syscall.CloseOnExec(3)
	syscall.CloseOnExec(4)
	go func() {
		// Exit with the FUSE server, so that the drill does not blame etcd for the resulting I/O errors.
		for hangUp := []unix.PollFd{{Fd: 4}}; hangUp[0].Revents == 0; {
			_, _ = unix.Poll(hangUp, -1) // it fails when a signal arrives
		}
		erasing.Lock() // it is never unlocked, because the process ends
		os.Exit(exitStatus(errors.New("the FUSE server exited")))
	}()
	return disk.Connect(os.NewFile(3, "requests"), os.NewFile(4, "answers")), nil
}

// listenForAll listens at a socket to which every user may connect.
func listenForAll(socket string) (net.Listener, error) {
	if err := os.MkdirAll(path.Dir(socket), 0o755); err != nil {
		return nil, err
	}
	listener, err := listen(socket)
	if err != nil {
		return nil, err
	}
	return listener, os.Chmod(socket, 0o666)
}

// forwardCall tunnels a local connection to the harness, as a new stream of the session.
func (a *Agent) forwardCall(call net.Conn) {
	if mux := a.session.Load(); mux != nil {
		if stream, err := mux.OpenStream(); err == nil {
			realhost.Join(call, stream)
		}
	}
}

// dialFor answers verbDial.
func (a *Agent) dialFor(ctx context.Context, stream net.Conn, address string) {
	conn, err := a.dial(ctx, address)
	if err != nil {
		fmt.Fprintln(stream, err)
		return
	}
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	fmt.Fprintln(stream)
	realhost.Join(conn, stream)
}

// shutdownLimit is how long the agent waits after a shutdown for etcd to exit, and for the harness to power the host off.
const shutdownLimit = 30 * time.Second

// runUntilShutdown runs the supervisor until systemd sends the final SIGTERM of a shutdown, and then reports the shutdown to
// the harness. Signals at any other time are ignored.
func (a *Agent) runUntilShutdown(signals <-chan os.Signal) {
	up, shutDown := context.WithCancel(a.power)
	event := &harness.HostEvent{Kind: harness.HostUnpowered, Text: shutsDown}
	go func() {
		defer shutDown()
		for range signals {
			if down, reboot := systemd.ShuttingDown(); down {
				if reboot {
					event.Text = reboots
				}
				time.AfterFunc(shutdownLimit, a.powerOff)
				return
			}
		}
	}()
	a.supervisor.Run(up, a.power)
	<-up.Done()
	_ = a.faultable.sync() // under a disk fault, unsynced data is lost
	a.history.Record(nil, event)
	<-a.power.Done()
	os.Exit(0)
}

// noEtcd is the supervisor of the workstation, and of a host without etcd or static Pods.
type noEtcd struct{}

var errNoEtcd = errors.New("this machine has no etcd")

func (noEtcd) Run(_, _ context.Context)                     {}
func (noEtcd) BeginWrite(context.Context) (func(), error)   { return func() {}, nil }
func (noEtcd) Settle(context.Context)                       {}
func (noEtcd) StreamLog(context.Context, io.Writer)         {}
func (noEtcd) Signal(context.Context, syscall.Signal) error { return errNoEtcd }
func (noEtcd) StartEtcd(context.Context) error              { return errNoEtcd }
func (noEtcd) StopEtcd(context.Context) error               { return errNoEtcd }

// refresher is a supervisor whose history may be stale until Refresh is called.
type refresher interface{ Refresh(context.Context) }
