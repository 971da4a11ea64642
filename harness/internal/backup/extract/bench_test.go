package extract

import (
	"cmp"
	"os"
	"runtime/debug"
	"strconv"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/internal/system/hardware"
)

// BenchmarkExtract1GiB gets 10,000 keys of 1 KiB from a plain snapshot file in two ways: by an extraction that writes its files, and by
// `etcdutl snapshot restore`, a temporary etcd and `etcdctl get`. More than half of that time, or 128 MiB of memory, is a failure.
//
// It needs 3 GiB of disk, so it runs only if FIREDRILL_BENCH=full. FIREDRILL_BENCH_MIB sets another size.
func BenchmarkExtract1GiB(b *testing.B) {
	if os.Getenv("FIREDRILL_BENCH") != "full" {
		b.Skip("FIREDRILL_BENCH=full is not set")
	}
	const prefix, keys, rounds = "/app/000000", 10_000, 3
	mib, err := strconv.Atoi(cmp.Or(os.Getenv("FIREDRILL_BENCH_MIB"), "1024"))
	must(b, err)
	backup := generated(b, mib*768, 1024) // a page has three keys
	info, err := os.Stat(backup)
	must(b, err)

	var ours, manual time.Duration
	var peak float64
	for b.Loop() {
		for range rounds {
			debug.FreeOSMemory()
			must(b, os.WriteFile("/proc/self/clear_refs", []byte("5"), 0)) // resets the peak
			begun := time.Now()
			result := extracted(b, Options{Backup: backup, Prefixes: []string{prefix}})
			ours += time.Since(begun)
			peak = max(peak, float64(hardware.PeakMemory())/(1<<20))

			begun = time.Now()
			s := startServer(b, backup, "--quota-backend-bytes=17179869184")
			runTool(b, "etcdctl", s.endpointFlag(), "--command-timeout=5m", "get", "--prefix", "--write-out=json", prefix)
			manual += time.Since(begun)
			if got := len(s.get(prefix)); got != keys || result.Missing != keys {
				b.Fatalf("got %d keys from etcd and %d from the extraction, want %d", got, result.Missing, keys)
			}
			must(b, s.cluster.Stop())
			must(b, os.RemoveAll(s.cluster.Members[0].Dir))
		}
	}

	ratio := ours.Seconds() / manual.Seconds()
	b.ReportMetric(float64(info.Size())/(1<<20), "MiB-snapshot")
	b.ReportMetric(ours.Seconds()/float64(b.N*rounds), "s/extract")
	b.ReportMetric(manual.Seconds()/float64(b.N*rounds), "s/manual")
	b.ReportMetric(ratio, "extract/manual")
	b.ReportMetric(peak, "MiB-peak")
	b.ReportMetric(0, "ns/op")
	if peak > 128 || (ratio > 0.5 && mib >= 1024) {
		b.Errorf("got %.0f MiB of memory and the ratio %.2f, want at most 128 MiB and 0.5", peak, ratio)
	}
}
