package manual

import (
	"os"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness/internal/wire/operator"
)

// To try whether something can be hidden, the desk starts this very binary.
func TestMain(m *testing.M) {
	if operator.Main(os.Args) {
		return
	}
	os.Exit(m.Run())
}
