package database

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// Status is the output of etcdutl snapshot status.
type Status struct {
	Hash     uint32 `json:"hash"`
	Revision int64  `json:"revision"`
	Keys     int64  `json:"totalKey"`
	Size     int64  `json:"totalSize"`

	Problem string `json:"-"` // why the status could not be read
	Damaged bool   `json:"-"` // the problem is that etcdutl refused the file
}

// notFound is a shell's exit status if there is no such command.
const notFound = 127

// ReadStatus runs etcdutl snapshot status on a file, which must not be in use by etcd. An error means that the command could
// not be run on the host.
func ReadStatus(ctx context.Context, h harness.Host, etcdutl, file string) (Status, error) {
	out, err := h.Run(ctx, etcdutl+" snapshot status "+words.Quote(file)+" --write-out=json")
	if err != nil {
		return Status{}, err
	}
	return parseStatus(out), nil
}

func parseStatus(out harness.Output) (s Status) {
	if out.ExitCode != 0 {
		problem := cmp.Or(words.LastLine(out.Stderr), fmt.Sprint("etcdutl snapshot status exited with status ", out.ExitCode))
		return Status{Problem: problem, Damaged: out.ExitCode != notFound}
	}
	if err := json.Unmarshal([]byte(out.Stdout), &s); err != nil {
		return Status{Problem: "the output of etcdutl snapshot status cannot be read: " + err.Error()}
	}
	return s
}
