package rehearse

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/etcd-firedrill/firedrill/reports"
)

// counted is the census of these keys, each with a value of 10 bytes.
func counted(t *testing.T, keys ...string) *reports.Census {
	t.Helper()
	slices.Sort(keys)
	c := newCensus()
	for _, k := range keys {
		if err := c.add([]byte(k), 10); err != nil {
			t.Fatal(err)
		}
	}
	out := c.sum()
	var n, size int64
	for _, row := range out.Prefixes {
		n, size = n+row.Keys, size+row.Bytes
	}
	if n != out.Keys || n != int64(len(keys)) || size != out.Bytes {
		t.Errorf("the rows add up to %d keys and %d bytes, want the totals %d and %d, for %d given keys", n, size, out.Keys, out.Bytes, len(keys))
	}
	return out
}

func rowsOf(c *reports.Census) (rows []string) {
	for _, r := range c.Prefixes {
		row := fmt.Sprintf("%q %d", r.Prefix, r.Keys)
		if r.Others > 0 {
			row += fmt.Sprintf(" of %d others", r.Others)
		}
		rows = append(rows, row)
	}
	return rows
}

func many(format string, n int) (keys []string) {
	for i := range n {
		keys = append(keys, fmt.Sprintf(format, i))
	}
	return keys
}

func TestCensus(t *testing.T) {
	kubernetes := slices.Concat(many("/registry/pods/ns-%d/pod", 50), many("/registry/secrets/ns/%03d", 30), many("/registry/leases/kube-node-lease/%d", 5), []string{"/registry/ranges/serviceips"})
	wide := kubernetes
	for kind := range 40 {
		wide = append(wide, many(fmt.Sprintf("/registry/kind%02d/ns/%%d", kind), 2+kind)...)
	}
	for what, c := range map[string]struct {
		keys []string
		want []string
	}{
		"no key": {nil, nil},
		// Fifty namespaces with one pod each are one row; the single range counts
		// with what is above it.
		"Kubernetes":  {kubernetes, []string{`"/registry/" 1`, `"/registry/leases/kube-node-lease/" 5`, `"/registry/pods/" 50`, `"/registry/secrets/ns/" 30`}},
		"one key":     {[]string{"/registry/secrets/ns/the-password-of-anna"}, []string{`"" 1`}},
		"no slash":    {[]string{"foo", "bar", "foobar"}, []string{`"" 3`}},
		"binary":      {[]string{"\xff\x00/\x1b[31m1", "\xff\x00/\x1b[31m2"}, []string{`"\\xff\\x00/" 2`}},
		"directories": {many("/users/u%06d/profile", 3*maxPrefixes), []string{fmt.Sprintf(`"/users/" %d`, 3*maxPrefixes)}},
	} {
		if diff := cmp.Diff(c.want, rowsOf(counted(t, c.keys...))); diff != "" {
			t.Errorf("%s (-want +got):\n%s", what, diff)
		}
	}
	rows := rowsOf(counted(t, wide...))
	if len(rows) != maxRows || !slices.Contains(rows, `"/registry/kind39/ns/" 41`) || !strings.Contains(rows[0], "others") {
		t.Errorf("forty kinds come out as %q, want %d rows, including the largest kind and the others", rows, maxRows)
	}
}

// Whatever the keys: every key is in one row, rows are few, and no row tells a key
// that is alone.
func FuzzCensus(f *testing.F) {
	f.Add("/a/b\n/a/c\n/d/e/f\nx")
	f.Add("////\n//\n/\n\xff/\xff/\xff")
	f.Fuzz(func(t *testing.T, text string) {
		keys := slices.DeleteFunc(strings.Split(text, "\n"), func(k string) bool { return k == "" })
		slices.Sort(keys)
		keys = slices.Compact(keys)
		c := counted(t, keys...)
		if len(c.Prefixes) > maxRows {
			t.Errorf("got %d rows, want at most %d", len(c.Prefixes), maxRows)
		}
		for _, row := range c.Prefixes {
			under := 0
			for _, k := range keys {
				if strings.HasPrefix(escaped(k), row.Prefix) {
					under++
				}
			}
			if row.Prefix != "" && under < 2 {
				t.Errorf("got the prefix %q, want only prefixes that several keys share", row.Prefix)
			}
		}
	})
}
