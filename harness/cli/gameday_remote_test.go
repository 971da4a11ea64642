package cli

import (
	"fmt"
	"io"
	"net"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	. "github.com/onsi/gomega"
	"github.com/onsi/gomega/gbytes"

	"github.com/etcd-firedrill/firedrill/fixtures/browser"
	"github.com/etcd-firedrill/firedrill/fixtures/debian"
	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
)

// remoteStepTimeout bounds each wait of a remote game day, on a busy machine too.
const remoteStepTimeout = 3 * time.Minute

// Two players join by OpenSSH with only their invitations, and replace a lost member. The facilitator works in Chromium.
func TestRealHostsGameDayWithRemotePlayers(t *testing.T) {
	needs.Declare(t, needs.Docker, needs.Browser, needs.Slow)
	facilitator := browser.Open(t)
	wall := facilitator.Tab()
	day := openRemoteGameDay(t)
	page := day.find(`facilitator's page +(\S+)`)
	facilitator.Do(browser.Wide(1280, 800), chromedp.Navigate(page))
	facilitator.Reads(".lobby", "ana is not connected")

	// Ana has a terminal and opens the wall. Ben pipes his lines in.
	ana := day.ssh("ana", "ana", "-tt")
	ana.sees("You are in the lobby")
	ana.types(`echo "$FIREDRILL_BY is on $(hostname)"`, "ana is on workstation")
	day.start("ssh-keygen", "-lf", "known_hosts").sees(regexp.QuoteMeta(day.find(`host key is (\S+),`)))
	wall.Do(browser.Wide(1600, 900), chromedp.Navigate(ana.wallURL))
	ben := day.ssh("ben", "ben")
	ben.types("tmux new -d -s kept; ssh -n m2 hostname", `(?m)^m2$`)
	facilitator.Reads(".lobby", "ben has joined")
	wall.Reads("[data-table=commands]", "ssh -n m2 hostname")
	facilitator.Shoot("remote-facilitator-lobby")

	// A dropped connection rejoins.
	day.Expect(ben.cmd.Process.Kill()).To(Succeed())
	facilitator.Reads(".lobby", "ben is not connected")
	ben = day.ssh("ben", "ben")
	ben.types("tmux ls", "kept: 1 windows")

	// Nothing breaks before the start, although the quiet time is long over.
	facilitator.Reads(".strike", "Not started")
	facilitator.Do(browser.Click("form[action$=start] button"))
	ana.sees("The game day has started")
	ana.sees("ALARM")
	wall.Reads(".symptom", "Alarm:")
	ben.types("firedrill gameday --notice", "Recorded: ben")
	facilitator.Do(browser.Click("form[action$=prepared] button"))
	ana.sees("A hint from the facilitator")
	ben.types("firedrill gameday --check; echo status $?", `(?s)not met +Every member serves.*status 1`)

	ana.types("ssh m1", `@m1:`)
	ana.types("etcdctl member remove $(etcdctl member list | grep m3 | cut -d, -f1)", "removed from cluster")
	wall.Shoot("remote-wall-alarm")
	facilitator.Shoot("remote-facilitator-alarm")
	ben.types(`peer=$(ssh -n m3 '. /etc/default/etcd; echo $ETCD_INITIAL_ADVERTISE_PEER_URLS')
until ssh -n m1 etcdctl member add m3 --peer-urls "$peer"; do sleep 1; done
ssh -n m3 "sudo sed -i '/CLUSTER_STATE/s/new/existing/' /etc/default/etcd; sudo systemctl enable --now etcd"
until firedrill gameday --check; do sleep 1; done; echo all are met`, "all are met")
	wall.Do(browser.Click("form[action$=check] button"))
	wall.See("only goals that are met", `document.querySelector('.goals [data-tone=held]') && !document.querySelector('.goals [data-tone=violated]')`)

	day.expectIsolation(ben, page)

	ben.types("firedrill gameday --done", "the game day is over")
	day.ssh("ben", "ben").exits(255, `(?s)This game day is over.*Permission denied`)
	ana.sees("PASSED +member-lost")
	ben.sees("PASSED +member-lost")

	// The wall outlives the drill, until the facilitator closes it.
	day.firedrill.sees("The dashboard stays open")
	wall.Do(chromedp.Navigate(ana.wallURL))
	wall.Reads(".outcome", "The recovery met every goal")
	wall.Reads(".debrief", "What broke")
	wall.Shoot("remote-wall-debrief")
	wall.Do(chromedp.Navigate(ana.wallURL + "/wall/report"))
	wall.Reads("body", "member-lost")
	ana.types("\x03", "")
	ana.exits(0, "")
	facilitator.Do(browser.Click("form[action$=close] button"))
	ben.exits(0, "The game day is closed")
	day.firedrill.exits(0, "")
}

// expectIsolation tries to log in without an invitation, and to reach the facilitator's page and controls with one.
func (day *remoteGameDay) expectIsolation(player *typedProgram, facilitatorURL string) {
	page, err := url.Parse(facilitatorURL)
	day.Expect(err).NotTo(HaveOccurred())
	day.ssh("ana", "stranger").exits(255, "Permission denied")
	day.ssh("ana", "ben").exits(255, "Permission denied")
	day.ssh("ana", "ana", "-W", page.Host).exits(255, "administratively prohibited")
	day.ssh("ana", "ana", "-N", "-R", "0:"+page.Host).exits(255, "remote port forwarding failed")
	day.ssh("ana", "ana", "-W", "wall:80").types("GET "+page.RequestURI()+" HTTP/1.0\nHost: localhost\n", "404 Not Found")

	player.types("echo $(sudo find /run -name docker.sock | wc -l) engine sockets", `(?m)^0 engine sockets`)
	player.types("ssh -n m1 FIREDRILL_BASTION=$FIREDRILL_BASTION firedrill gameday --unpause", "players cannot use this command")
	player.types("firedrill host cp m1:"+filepath.Join(day.dir, "ana.pub")+" -", "(?i)no such file|not exist")
	player.types("firedrill gameday --stop enough", "players cannot use this command")
	player.types("firedrill shell --name ana </dev/null", "players cannot use this command")
}

// remoteGameDay is a running game day to which ana and ben are invited.
type remoteGameDay struct {
	*WithT
	t         *testing.T
	dir       string
	firedrill *typedProgram
}

func openRemoteGameDay(t *testing.T) *remoteGameDay {
	if _, err := exec.LookPath("ssh"); err != nil {
		t.Skip("OpenSSH's client is not in PATH")
	}
	day := &remoteGameDay{WithT: NewWithT(t), t: t, dir: t.TempDir()}
	day.SetDefaultEventuallyTimeout(remoteStepTimeout)
	day.SetDefaultEventuallyPollingInterval(100 * time.Millisecond)
	for name, algorithm := range map[string]string{"ana": "ed25519", "ben": "rsa", "stranger": "ecdsa"} {
		day.start("ssh-keygen", "-q", "-t", algorithm, "-N", "", "-C", name, "-f", name).exits(0, "")
	}

	day.firedrill = day.start("firedrill", "gameday", "member-lost", "--victim", "m3", "--cluster", "systemd", "--base-image", debian.BaseImage(t),
		"--invite", "ana.pub", "--invite", "ben.pub", "--ssh-listen", "127.0.0.1:0",
		"--quiet-least", "1s", "--quiet-most", "1s", "--rate", "40", "--no-comparison")
	day.firedrill.sees("When the players have joined")
	return day
}

// find returns the first group of a pattern in the facilitator's terminal.
func (day *remoteGameDay) find(pattern string) string {
	printed := string(day.firedrill.output.Contents())
	day.Expect(printed).To(MatchRegexp(pattern))
	return regexp.MustCompile(pattern).FindStringSubmatch(printed)[1]
}

// ssh runs the command of a player's invitation with a key. Each client gets its own port for the wall, and none reads the
// configuration, the keys or the agent of the user who runs the test.
func (day *remoteGameDay) ssh(player, key string, options ...string) *typedProgram {
	free, err := net.Listen("tcp", "127.0.0.1:0")
	day.Expect(err).NotTo(HaveOccurred())
	day.Expect(free.Close()).To(Succeed())
	invitation := strings.Replace(day.find(player+": Run `ssh ([^`]+)`"), "localhost:8379", free.Addr().String(), 1)

	own := strings.Fields("-F none -o IdentitiesOnly=yes -o IdentityAgent=none -o BatchMode=yes -o ExitOnForwardFailure=yes " +
		"-o UserKnownHostsFile=known_hosts -o StrictHostKeyChecking=accept-new -i " + key)
	client := day.start("ssh", slices.Concat(own, options, strings.Fields(invitation))...)
	client.wallURL = "http://" + free.Addr().String()
	return client
}

// typedProgram is a running program into which a test types.
type typedProgram struct {
	day     *remoteGameDay
	cmd     *exec.Cmd
	input   io.Writer
	output  *gbytes.Buffer
	ended   chan struct{}
	wallURL string // of an ssh client
}

func (day *remoteGameDay) start(name string, args ...string) *typedProgram {
	p := &typedProgram{day: day, cmd: exec.CommandContext(day.t.Context(), name, args...), output: gbytes.NewBuffer(), ended: make(chan struct{})}
	p.cmd.Dir = day.dir
	p.cmd.Stdout = p.output
	p.cmd.Stderr = p.output
	p.cmd.Cancel = func() error { return p.cmd.Process.Signal(os.Interrupt) } // so that firedrill removes its hosts
	var err error
	p.input, err = p.cmd.StdinPipe()
	day.Expect(err).NotTo(HaveOccurred())
	day.Expect(p.cmd.Start()).To(Succeed())

	go func() {
		defer close(p.ended)
		_ = p.cmd.Wait() // exits checks the code
		p.output.Close()
	}()
	day.t.Cleanup(func() {
		<-p.ended
		day.t.Logf("%s printed:\n%s", p.cmd, p.output.Contents())
	})
	return p
}

// sees waits for a pattern in the output after the previous match.
func (p *typedProgram) sees(pattern string) {
	p.day.t.Helper()
	p.day.Eventually(p.output).Should(gbytes.Say("%s", pattern))
}

// types sends a line, and waits for the answer.
func (p *typedProgram) types(line, answer string) {
	p.day.t.Helper()
	fmt.Fprintln(p.input, line)
	p.sees(answer)
}

func (p *typedProgram) exits(code int, lastWords string) {
	p.day.t.Helper()
	p.day.Eventually(p.ended).Should(BeClosed())
	p.day.Expect(p.cmd.ProcessState.ExitCode()).To(Equal(code), "the exit code of %s", p.cmd)
	p.sees(lastWords)
}
