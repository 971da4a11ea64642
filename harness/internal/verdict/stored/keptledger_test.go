package stored

import (
	"errors"
	"io"
	"slices"
	"testing"
)

func TestOnlyAShortAndIntactLogIsKept(t *testing.T) {
	for _, c := range []struct {
		name    string
		records int
		damage  error
		isKept  bool
	}{
		{name: "short", records: 1, isKept: true},
		{name: "long", records: maxKeptRecords},
		{name: "damaged", records: 1, damage: io.ErrUnexpectedEOF},
	} {
		reads := 0
		source := func(yield func(int, error) bool) {
			reads++
			_ = yield(1, nil) && yield(2, nil) && yield(3, c.damage)
		}
		log := keepIfShort(source, func(int) int { return c.records })

		for range 2 {
			var items []int
			var last error
			for item, err := range log {
				items = append(items, item)
				last = err
			}
			if want := []int{1, 2, 3}; !slices.Equal(items, want) || !errors.Is(last, c.damage) {
				t.Errorf("%s: got %v and the error %v, want %v and %v", c.name, items, last, want, c.damage)
			}
		}
		if isKept := reads == 1; isKept != c.isKept {
			t.Errorf("%s: got %d reads, want the log to be kept: %t", c.name, reads, c.isKept)
		}
	}
}
