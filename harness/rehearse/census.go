package rehearse

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/etcd-firedrill/firedrill/reports"
)

const (
	maxRows     = 20    // the maximum number of prefixes in the report
	maxPrefixes = 4_096 // per depth; beyond this limit, that depth and deeper ones are not counted
)

// census counts keys by their prefixes that end in "/". For /registry/pods/kube-system/dns,
// the prefixes are /registry/, /registry/pods/ and /registry/pods/kube-system/.
type census struct {
	keys, bytes int64
	depths      []map[string]*tally // by prefix
}

// tally counts the keys that begin with a prefix.
type tally struct {
	prefix, parent string // parent: the next shorter prefix, or ""
	keys, bytes    int64
	others         int // the number of child prefixes without a row of their own
}

func newCensus() *census {
	c := &census{}
	for range 8 {
		c.depths = append(c.depths, map[string]*tally{})
	}
	return c
}

func (c *census) add(key []byte, value int) error {
	size := int64(len(key) + value)
	c.keys++
	c.bytes += size

	depth, parent := 0, ""
	for i := 1; i < len(key)-1 && depth < len(c.depths); i++ {
		if key[i] != '/' {
			continue
		}
		t := c.depths[depth][string(key[:i+1])]
		if t == nil {
			if len(c.depths[depth]) == maxPrefixes {
				c.depths = c.depths[:depth]
				break
			}
			t = &tally{prefix: string(key[:i+1]), parent: parent}
			c.depths[depth][t.prefix] = t
		}

		t.keys++
		t.bytes += size
		depth++
		parent = t.prefix
	}
	return nil
}

// sum gives the prefixes with the most keys a row each. A key counts in the row of its
// longest prefix. A prefix of a single key has no row, because it would show most of that key.
func (c *census) sum() *reports.Census {
	out := &reports.Census{Keys: c.keys, Bytes: c.bytes, Prefixes: []reports.CensusRow{}}
	if c.keys == 0 {
		return out
	}

	var all []*tally
	for _, depth := range c.depths {
		all = slices.AppendSeq(all, maps.Values(depth))
	}
	slices.SortFunc(all, func(a, b *tally) int { // a prefix comes before those below it
		return cmp.Or(cmp.Compare(b.keys, a.keys), cmp.Compare(b.bytes, a.bytes), cmp.Compare(a.prefix, b.prefix))
	})

	rows := map[string]*tally{"": {keys: c.keys, bytes: c.bytes}}
	for _, t := range all {
		parent := rows[t.parent]
		if parent == nil || t.keys < 2 {
			continue
		}
		if len(rows) == maxRows && t.keys < parent.keys {
			parent.others++
			continue
		}

		rows[t.prefix] = t
		parent.keys -= t.keys
		parent.bytes -= t.bytes
		if parent.keys == 0 {
			delete(rows, t.parent)
		}
	}

	for _, prefix := range slices.Sorted(maps.Keys(rows)) {
		t := rows[prefix]
		out.Prefixes = append(out.Prefixes, reports.CensusRow{Prefix: escaped(prefix), Others: t.others, Keys: t.keys, Bytes: t.bytes})
	}
	return out
}

// escaped returns a text, such as a key or a prefix, with unprintable characters escaped.
func escaped(prefix string) string {
	quoted := strconv.Quote(prefix)
	return strings.ReplaceAll(quoted[1:len(quoted)-1], `\"`, `"`)
}
