//go:build linux

package bootstrap

import (
	"os"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"

	"github.com/etcd-firedrill/firedrill/fixtures/localetcd"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/client"
)

func TestMain(m *testing.M) {
	localetcd.Main()
	os.Exit(m.Run())
}

func TestAConfinedUserGetsOnlyItsKeys(t *testing.T) {
	g := NewWithT(t)
	ctx := t.Context()
	cluster := localetcd.New(t.TempDir(), 1, "--bcrypt-cost=4")
	g.Expect(cluster.Start()).To(Succeed())
	t.Cleanup(func() { g.Expect(cluster.Stop()).To(Succeed()) })
	setup, err := client.New(cluster.Endpoints(), nil)
	g.Expect(err).NotTo(HaveOccurred())
	defer setup.Close()
	g.Expect(addUsers(ctx, setup, map[string]string{"root": "a", "patroni": "b"}, map[string][]string{"patroni": {"/service/"}})).To(Succeed())
	g.Expect(setup.AuthEnable(ctx)).Error().NotTo(HaveOccurred())

	patroni, err := client.NewUser(cluster.Endpoints(), nil, "patroni", "b", time.Minute)
	g.Expect(err).NotTo(HaveOccurred())
	defer patroni.Close()
	g.Expect(patroni.Put(ctx, "/service/orders/leader", "pg-1")).Error().NotTo(HaveOccurred())
	g.Expect(patroni.Get(ctx, "/other")).Error().To(MatchError(rpctypes.ErrPermissionDenied))
	g.Expect(patroni.MemberRemove(ctx, 1)).Error().To(MatchError(rpctypes.ErrPermissionDenied))
}
