package runtimetest

import (
	"context"
	"fmt"
	"io"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
)

func (b *bench) commandSpecs() {
	b.it("tell their output and how they ended", b.outputs)
	b.it("are the etcd tools of the host", b.tools)
	b.it("end when their time is up", b.timeOut)
	b.it("may print more than is kept", b.muchOutput)
	b.it("run side by side", b.sideBySide)
}

func (b *bench) outputs(ctx SpecContext) {
	host := b.host(ctx, "m1")
	out, err := host.Run(ctx, "pwd; echo problem >&2; exit 7")
	Expect(err).NotTo(HaveOccurred(), "a script that fails is an answer")
	Expect(out.Stdout).To(Equal("/\n"))
	Expect(out.Stderr).To(Equal("problem\n"))
	Expect(out.ExitCode).To(Equal(7))
	Expect(out.Duration).To(BeNumerically(">", 0))

	Expect(run(ctx, host, "cat <<'EOF' >/tmp/a && mkdir -p /tmp/b/c && cp /tmp/a /tmp/b/c/d && cat /tmp/b/c/d\none\ntwo\nEOF\n")).
		To(Equal("one\ntwo\n"), "here-documents, pipes and core commands")
	Expect(run(ctx, host, "echo kept >/tmp/noise 2>/dev/null; cat /tmp/noise >/dev/null; echo $HOME; cd /tmp && pwd")).
		To(Equal("/root\n/tmp\n"))
	Expect(run(ctx, host, "pwd")).To(Equal("/\n"), "a script leaves nothing to the next")
}

func (b *bench) tools(ctx SpecContext) {
	host := b.host(ctx, "m1")
	Expect(run(ctx, host, "etcd --version")).To(ContainSubstring("etcd Version: 3."))
	Expect(run(ctx, host, "etcdctl version")).To(ContainSubstring("etcdctl version: 3."))
	Expect(run(ctx, host, "etcdutl version")).To(ContainSubstring("etcdutl version: 3."))
}

func (b *bench) timeOut(ctx SpecContext) {
	host := b.host(ctx, "m1")
	brief, end := context.WithCancelCause(ctx)
	defer end(nil)
	ended := make(chan ending, 1)
	go func() {
		out, err := host.Run(brief, "echo before; touch /tmp/begun; sleep 1000; echo after")
		ended <- ending{out, err}
	}()
	run(ctx, host, "until test -e /tmp/begun; do sleep 0.01; done")
	end(context.DeadlineExceeded)
	var got ending
	Eventually(ctx, ended).Should(Receive(&got))
	Expect(got.err).To(MatchError(context.DeadlineExceeded))
	Expect(got.err).To(MatchError(ContainSubstring("m1")))
	Expect(got.out.Stdout).To(Equal("before\n"), "what it printed until then: the host has said how it ended")
}

// ending is how a script ended.
type ending struct {
	out harness.Output
	err error
}

func (b *bench) muchOutput(ctx SpecContext) {
	const chunk, times, kept = 4 << 20, 4, 512 << 10
	host := b.host(ctx, "m1")
	Expect(host.Upload(ctx, "/tmp/chunk", 0o600, io.LimitReader(endless('x'), chunk))).To(Succeed())
	out, err := host.Run(ctx, "echo first; for i in "+strings.Repeat("1 ", times)+"; do cat /tmp/chunk; done; echo; echo last")
	Expect(err).NotTo(HaveOccurred())
	Expect(out.ExitCode).To(BeZero(), "%s", out.Stderr)
	Expect(out.Stdout).To(HavePrefix("first\nxxx"))
	Expect(out.Stdout).To(HaveSuffix("xxx\nlast\n"))
	Expect(len(out.Stdout)).To(BeNumerically("<", 2*kept+1024), "bounded, whatever is printed")
	total := int64(chunk)*times + int64(len("first\n\nlast\n"))
	Expect(out.Dropped).To(BeNumerically("~", total-2*kept, 1024), "what was dropped is counted")
}

// sideBySide checks that scripts run concurrently, by making each wait for all the others.
func (b *bench) sideBySide(ctx SpecContext) {
	host := b.host(ctx, "m1")
	const scripts = 20
	var all strings.Builder
	for i := range scripts {
		fmt.Fprintf(&all, " %d", i)
	}
	answers := make(chan error, scripts)
	for i := range scripts {
		go func() {
			out, err := host.Run(ctx, fmt.Sprintf("touch /tmp/script%d; for i in%s; do until test -e /tmp/script$i; do sleep 0.01; done; done; echo %d", i, all.String(), i))
			if err == nil && out.Stdout != fmt.Sprintf("%d\n", i) {
				err = fmt.Errorf("script %d printed %q", i, out.Stdout)
			}
			answers <- err
		}()
	}
	for range scripts {
		Eventually(ctx, answers).Should(Receive(BeNil()), "not one after another")
	}
}

// endless is a reader that repeats one byte forever.
type endless byte

func (e endless) Read(b []byte) (int, error) {
	for i := range b {
		b[i] = byte(e)
	}
	return len(b), nil
}
