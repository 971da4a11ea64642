package drill

import (
	"errors"
	"io/fs"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/starter"
)

// StarterRunbook fills in the template for a disaster. It is for firedrill's own use. If no template fits, the error
// matches errors.ErrUnsupported.
func (c ClusterFacts) StarterRunbook(templates fs.FS, disaster string) (starter.Runbook, error) {
	if c.files == nil {
		return starter.Runbook{}, errors.New("a starter runbook requires --cluster")
	}
	return starter.Generate(templates, c.files, disaster)
}
