package observe

import (
	"testing"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
)

func TestKeysOfOthersNeitherChangeTheDigestNorHideDamage(t *testing.T) {
	g := NewWithT(t)
	cluster, targets := startCluster(t, 1)
	c, target := dial(t, cluster), targets[0]
	preloaded, err := c.Put(t.Context(), "/snapshot/a", "1")
	g.Expect(err).NotTo(HaveOccurred())
	target.KeyOwners = &KeyOwners{Applications: []string{"/service/", "/registry/"}, Unknown: true, Preloaded: preloaded.Header.Revision}
	dataset := func() harness.Dataset {
		_, data, err := Dump(t.Context(), target, "/t/", keys{})
		g.Expect(err).NotTo(HaveOccurred())
		return data
	}

	before := dataset()
	for _, key := range []string{"/service/leader", "/registry/pods/a", "/legacy/a/secret", "/legacy/b", "x"} {
		put(t, c, key, "1")
	}
	before.Foreign = &harness.ForeignKeys{Keys: 3, Prefixes: []string{"/legacy/", "x"}}
	g.Expect(dataset()).To(Equal(before))

	for _, key := range []string{"/snapshot/a", "/registry/preload/1", "/firedrill/first-time/a"} {
		before = dataset()
		put(t, c, key, "damaged")
		g.Expect(dataset().Digest).NotTo(Equal(before.Digest), key)
	}

	target.KeyOwners.Unknown = false
	g.Expect(dataset()).To(And(HaveField("Keys", int64(6)), HaveField("Foreign", BeNil())), "only the recovery can have written them")
}
