package ageing_test

import (
	"context"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"golang.org/x/crypto/bcrypt"

	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/ageing"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/client"
)

func TestAMemberKeepsTheSetupOfItsFirstStart(t *testing.T) {
	g := NewWithT(t)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	first, firstDir := agedCluster(t, 0)
	g.Expect(first.Start()).To(Succeed())
	setup, err := client.New(first.Endpoints(), nil)
	g.Expect(err).NotTo(HaveOccurred())
	defer setup.Close()
	for _, op := range []clientv3.Op{clientv3.OpPut("a", "old"), clientv3.OpPut("a", "new"), clientv3.OpPut("b", ""), clientv3.OpDelete("b")} {
		g.Expect(setup.Do(ctx, op)).Error().NotTo(HaveOccurred())
	}
	g.Expect(setup.UserAdd(ctx, "root", "theirs")).Error().NotTo(HaveOccurred())
	g.Expect(setup.UserGrantRole(ctx, "root", "root")).Error().NotTo(HaveOccurred())
	g.Expect(setup.AuthEnable(ctx)).Error().NotTo(HaveOccurred())
	g.Expect(first.Stop()).To(Succeed())
	g.Expect(ageing.Keys(firstDir + "/snap/db")).To(Equal([]string{"a"}))

	cluster, dir := agedCluster(t, 3)
	hash, err := bcrypt.GenerateFromPassword([]byte("ours"), bcrypt.MinCost)
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(ageing.MergeAuth(dir, firstDir+"/snap/db")).To(Succeed())
	g.Expect(ageing.MergeKeys(dir, firstDir+"/snap/db")).To(Succeed())
	g.Expect(ageing.AddAdmin(dir, "drill", string(hash))).To(Succeed())
	g.Expect(cluster.Start()).To(Succeed())

	c, err := client.NewUser(cluster.Endpoints(), nil, "drill", "ours", time.Minute)
	g.Expect(err).NotTo(HaveOccurred())
	defer c.Close()
	g.Expect(c.Authenticate(ctx, "root", "theirs")).Error().NotTo(HaveOccurred())
	g.Expect(c.Authenticate(ctx, "root", "wrong")).Error().To(MatchError(rpctypes.ErrAuthFailed))
	g.Expect(c.Get(ctx, "", clientv3.WithPrefix())).To(HaveField("Kvs", HaveLen(4)))
	g.Expect(c.Get(ctx, "a")).To(HaveField("Kvs", ConsistOf(HaveField("Value", []byte("new")))))
}

func TestAMemberKeepsRolesWithoutUsers(t *testing.T) {
	g := NewWithT(t)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	first, firstDir := agedCluster(t, 0)
	g.Expect(first.Start()).To(Succeed())
	setup, err := client.New(first.Endpoints(), nil)
	g.Expect(err).NotTo(HaveOccurred())
	defer setup.Close()
	g.Expect(setup.RoleAdd(ctx, "reader")).Error().NotTo(HaveOccurred())
	g.Expect(first.Stop()).To(Succeed())

	cluster, dir := agedCluster(t, 0)
	g.Expect(ageing.MergeAuth(dir, firstDir+"/snap/db")).To(Succeed())
	g.Expect(cluster.Start()).To(Succeed())
	c, err := client.New(cluster.Endpoints(), nil)
	g.Expect(err).NotTo(HaveOccurred())
	defer c.Close()
	g.Expect(c.RoleList(ctx)).To(HaveField("Roles", ConsistOf("reader")))
}
