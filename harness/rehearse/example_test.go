package rehearse_test

import (
	"context"
	"fmt"
	"log"
	"os"
	"time"

	"github.com/etcd-firedrill/firedrill/fixtures/embedded"
	"github.com/etcd-firedrill/firedrill/harness/process"
	"github.com/etcd-firedrill/firedrill/harness/rehearse"
)

// This program restores the newest backup of a directory into a temporary cluster.
// Build it with CGO_ENABLED=0, because it also runs on the hosts.
func ExampleRun() {
	// On a host, this program is the agent and etcd.
	if embedded.Main(os.Args) || process.Main(os.Args) {
		return
	}
	runtime, err := process.New(process.Options{})
	if err != nil {
		log.Fatal(err)
	}

	report, err := rehearse.Run(context.Background(), runtime, rehearse.Options{
		Snapshot: "/var/backups/etcd",
		MaxAge:   26 * time.Hour,
		Prefixes: []string{"/registry/"},
	})
	if err != nil {
		log.Fatal(err) // the backup could not be tested; a damaged backup is a verdict, not an error
	}
	fmt.Println("verdict:", report.Verdict.Word())
}
