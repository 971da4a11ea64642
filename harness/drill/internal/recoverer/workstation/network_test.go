package workstation

import (
	"testing"

	. "github.com/onsi/gomega"
)

func TestOnlyTrafficBetweenMachinesCounts(t *testing.T) {
	const table = `Inter-|   Receive         |  Transmit
 face |bytes    packets errs|bytes    packets
    lo:      20       1    0      20       1
  eth0:8000000000     5    0     300       2
docker0:   4000       1    0    4000       1
`
	g := NewWithT(t)
	g.Expect(receivedBytes(table, false)).To(Equal(int64(8_000_000_000)))
	g.Expect(receivedBytes(table, true)).To(Equal(int64(8_000_000_020)), "the workstation reaches S3 by loopback")
}
