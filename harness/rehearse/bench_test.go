package rehearse

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/etcd-firedrill/firedrill/fixtures/localetcd"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/backup/snapshot"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/client"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/dataset"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/observe"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/hardware"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

const (
	memoryAtMost = 128 // MiB, the promise
	rounds       = 3   // of each, in turns
)

// BenchmarkRehearse1GiB compares a rehearsal, from the beginning of the fetch until
// every member serves and all hashes are equal, with the plain commands: `tar xz` if the
// backup is packed, three `etcdutl snapshot restore` side by side, three etcds started to the
// first acknowledged write, and their HashKV. More than 128 MiB of our own memory is a failure.
//
// It takes minutes and 10 GiB of disk, so it runs only if FIREDRILL_BENCH=full;
// FIREDRILL_BENCH_MIB makes the file of another size.
func BenchmarkRehearse1GiB(b *testing.B) {
	path := largeSnapshot(b, benchMiB(b, 1<<10))
	b.Run("plain", func(b *testing.B) { compare(b, path) })
	b.Run("tar.gz", func(b *testing.B) { compare(b, tarGz(b, path)) })
}

// BenchmarkUnpack8GiB fetches, unpacks and verifies a tar.gz, in the same memory as a small one. It needs 16 GiB of disk.
func BenchmarkUnpack8GiB(b *testing.B) {
	var disk unix.Statfs_t
	if err := unix.Statfs(os.TempDir(), &disk); err != nil {
		b.Fatal(err)
	}
	need := int64(benchMiB(b, 8<<10)) << 20
	if free := int64(disk.Bavail) * int64(disk.Bsize); free < 2*need { //nolint:unconvert // the type differs between systems
		b.Skipf("%s has %d MiB left, and %d are needed", os.TempDir(), free>>20, 2*need>>20)
	}
	path := largeSnapshot(b, 16)
	grow(b, path, need)
	packed := tarGz(b, path)
	if err := os.Remove(path); err != nil {
		b.Fatal(err)
	}
	forgetPeak(b)
	for b.Loop() {
		source, err := snapshot.Locate(b.Context(), packed, snapshot.Query{})
		if err != nil {
			b.Fatal(err)
		}
		c, err := source.Fetch(b.Context(), snapshot.Options{})
		if err = errors.Join(err, c.File.Close(), source.Close()); err != nil || c.Bytes < need {
			b.Fatalf("got %d bytes, %v, want at least %d bytes", c.Bytes, err, need)
		}
		b.SetBytes(c.Bytes)
	}
	reportPeak(b)
}

// benchMiB returns FIREDRILL_BENCH_MIB, or else the usual size.
func benchMiB(b *testing.B, usual int) int {
	b.Helper()
	if os.Getenv("FIREDRILL_BENCH") != "full" {
		b.Skip("FIREDRILL_BENCH=full is not set")
	}
	mib, err := strconv.Atoi(cmp.Or(os.Getenv("FIREDRILL_BENCH_MIB"), strconv.Itoa(usual)))
	if err != nil {
		b.Fatal(err)
	}
	return mib
}

func largeSnapshot(b *testing.B, mib int) string {
	b.Helper()
	path := filepath.Join(b.TempDir(), "backup.db")
	if _, err := dataset.Write(b.Context(), path, dataset.Spec{Keys: mib << 10, ValueSize: 1024}); err != nil {
		b.Fatal(err)
	}
	return path
}

// grow repeats the pages of a snapshot until it has this size, and gives it the right checksum.
func grow(b *testing.B, path string, size int64) {
	b.Helper()
	content, err := os.ReadFile(path)
	if err != nil {
		b.Fatal(err)
	}
	f, err := os.Create(path)
	if err != nil {
		b.Fatal(err)
	}
	pages, sum := content[:len(content)-sha256.Size], sha256.New()
	for written := int64(0); written < size && err == nil; written += int64(len(pages)) {
		_, err = io.MultiWriter(f, sum).Write(pages)
	}
	_, last := f.Write(sum.Sum(nil))
	if err := errors.Join(err, last, f.Close()); err != nil {
		b.Fatal(err)
	}
}

// tarGz packs a file as a backup job does.
func tarGz(b *testing.B, path string) string {
	b.Helper()
	packed := filepath.Join(b.TempDir(), "backup.tar.gz")
	if out, err := exec.CommandContext(b.Context(), "tar", "czf", packed, "-C", filepath.Dir(path), filepath.Base(path)).CombinedOutput(); err != nil {
		b.Fatalf("pack the snapshot: %v\n%s", err, out)
	}
	return packed
}

// forgetPeak leaves out the memory that making the file took.
func forgetPeak(b *testing.B) {
	b.Helper()
	debug.FreeOSMemory()
	if err := os.WriteFile("/proc/self/clear_refs", []byte("5"), 0); err != nil {
		b.Fatal(err)
	}
}

func reportPeak(b *testing.B) {
	b.Helper()
	peak := float64(hardware.PeakMemory()) / (1 << 20)
	b.ReportMetric(peak, "MiB-peak")
	if peak > memoryAtMost {
		b.Errorf("it took %.0f MiB of memory, and %d are promised", peak, memoryAtMost)
	}
}

func compare(b *testing.B, path string) {
	rt := onProcess(b)
	forgetPeak(b)
	var plain, ours, serving, census, loss, fetch time.Duration
	for b.Loop() {
		for range rounds {
			plain += plainly(b, path)
			var told progress
			r, err := Run(b.Context(), rt, Options{Snapshot: path, Version: "bench", Progress: told.take})
			if err != nil || r.Verdict != harness.Held {
				b.Fatalf("got %v, %+v, want the verdict held", err, r.Findings)
			}
			b.Logf("rehearsed: %+v", r.Phases)
			for _, h := range r.Hosts {
				b.Logf("%+v", h)
			}
			ours += time.Duration(r.Phases.Recovered) * time.Millisecond
			serving += time.Duration(r.Phases.Serving) * time.Millisecond
			census += time.Duration(r.Phases.Census) * time.Millisecond
			loss += time.Duration(r.Phases.MemberLoss) * time.Millisecond
			fetch += time.Duration(r.Phases.Fetch+r.Phases.Verify) * time.Millisecond
		}
	}
	n := float64(b.N * rounds)
	b.ReportMetric(plain.Seconds()/n, "s/plain")
	b.ReportMetric(ours.Seconds()/n, "s/rehearse")
	b.ReportMetric(ours.Seconds()/plain.Seconds(), "rehearse/plain")
	b.ReportMetric(fetch.Seconds()/n, "s/fetch-and-verify")
	b.ReportMetric(serving.Seconds()/n, "s/restore-and-start")
	b.ReportMetric(census.Seconds()/n, "s/census")
	b.ReportMetric(loss.Seconds()/n, "s/member-loss")
	b.ReportMetric(0, "ns/op") // said in seconds already
	reportPeak(b)
}

// plainly runs the plain commands and returns how long they took.
func plainly(b *testing.B, path string) time.Duration {
	b.Helper()
	dir, err := os.MkdirTemp(b.TempDir(), "plain-")
	if err != nil {
		b.Fatal(err)
	}
	defer os.RemoveAll(dir)
	ctx, cancel := context.WithTimeout(b.Context(), 10*time.Minute)
	defer cancel()
	begun := time.Now()
	if strings.HasSuffix(path, ".tar.gz") {
		if out, err := exec.CommandContext(ctx, "tar", "xzf", path, "-C", dir).CombinedOutput(); err != nil {
			b.Fatalf("unpack the snapshot: %v\n%s", err, out)
		}
		path = filepath.Join(dir, "backup.db")
	}
	var side sync.WaitGroup
	var errs [3]error
	cluster := localetcd.New(dir, len(errs), "--quota-backend-bytes=17179869184")
	for i, m := range cluster.Members {
		side.Go(func() { errs[i] = restorePlainly(path, m, cluster.InitialCluster()) })
	}
	side.Wait()
	if err := errors.Join(errs[:]...); err != nil {
		b.Fatal(err)
	}
	restored := time.Since(begun)
	defer func() {
		if err := cluster.Stop(); err != nil {
			b.Error(err)
		}
	}()
	if err := cluster.Start(); err != nil {
		b.Fatal(err)
	}
	c, err := client.New(cluster.Endpoints(), nil)
	if err != nil {
		b.Fatal(err)
	}
	defer c.Close()
	if err := wait.Until(ctx, 20*time.Millisecond, "the first write is acknowledged", func(ctx context.Context) (bool, string) {
		ctx, cancel := context.WithTimeout(ctx, 500*time.Millisecond)
		defer cancel()
		_, err := c.Put(ctx, "plain", "plain")
		return err == nil, fmt.Sprint(err)
	}); err != nil {
		b.Fatal(err)
	}
	served := time.Since(begun)
	file, err := os.Open(path)
	if err != nil {
		b.Fatal(err)
	}
	defer file.Close()
	f, err := dataset.ExamineFile(file)
	if err != nil {
		b.Fatal(err)
	}
	var targets []observe.Target
	for _, m := range cluster.Members {
		targets = append(targets, observe.Target{Host: m.Name, Endpoint: m.Endpoint})
	}
	for _, h := range observe.HashesWithin(ctx, targets, f.Revision, time.Minute) {
		if h.Error != "" {
			b.Fatal(h.Error)
		}
	}
	took := time.Since(begun)
	b.Logf("plain: restored after %.2f s, first acknowledgement after %.2f s, hashed after %.2f s", restored.Seconds(), served.Seconds(), took.Seconds())
	return took
}

// restorePlainly restores a snapshot for one member of a cluster.
func restorePlainly(path string, m *localetcd.Member, initialCluster string) error {
	if err := os.MkdirAll(filepath.Dir(m.Dir), 0o700); err != nil {
		return err
	}
	cmd, err := localetcd.Tool("etcdutl", "snapshot", "restore", path, "--data-dir", m.Dir, "--name", m.Name,
		"--initial-cluster", initialCluster, "--initial-advertise-peer-urls", m.PeerURL())
	if err != nil {
		return err
	}
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("%w\n%s", err, out)
	}
	return nil
}
