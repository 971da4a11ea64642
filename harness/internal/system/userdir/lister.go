package userdir

import (
	"slices"

	"github.com/etcd-firedrill/firedrill/harness/internal/system/userdir/memo"
)

// Lister lists directories. With a cache, it reads each directory once, and its copies keep the content that small files had then.
type Lister struct{ Cache *memo.Cache }

// maxKept is how many bytes of content a cached Copy keeps. The files beyond that are read at each use.
const maxKept = 8 << 20

// List is Lister.List without a cache.
func List(dir string) (Copy, error) { return Lister{}.List(dir) }

// list returns the result of walk without private keys. The caller may change it.
func (l Lister) list(dir, start string, omit []string, links bool) (Copy, error) {
	omit = slices.Compact(slices.Sorted(slices.Values(pathsInside(dir, omit))))
	c, err := memo.Get(l.Cache, dir, []any{start, omit, links}, func() (Copy, error) {
		c, err := walk(dir, start, omit, links)
		if err != nil {
			return Copy{}, err
		}
		if l.Cache != nil {
			c.kept = map[string]string{}
		}
		return c.withoutKeys(), nil
	})
	c.Files = slices.Clone(c.Files)
	c.Omitted = slices.Clone(c.Omitted)
	return c, err
}
