package memo

import (
	"reflect"
	"sync"
)

// Cache holds results by their inputs. The zero value is empty, and nil keeps nothing. It is safe for concurrent use.
type Cache struct {
	mu      sync.Mutex
	entries map[string][]entry // by subject
}

type entry struct{ inputs, result any }

// Get returns the result of compute, or of an earlier successful call with the same subject and deeply equal inputs. Callers
// share the result, so they must copy what they change.
func Get[T any](c *Cache, subject string, inputs any, compute func() (T, error)) (T, error) {
	if c == nil {
		return compute()
	}
	for _, e := range c.entriesOf(subject) {
		if result, ok := e.result.(T); ok && reflect.DeepEqual(e.inputs, inputs) {
			return result, nil
		}
	}

	result, err := compute()
	if err == nil {
		c.add(subject, entry{inputs, result})
	}
	return result, err
}

// Clear forgets all results.
func (c *Cache) Clear() {
	if c == nil {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.entries = nil
}

// Count returns how many results were computed for a subject. It is for firedrill's own tests.
func (c *Cache) Count(subject string) int { return len(c.entriesOf(subject)) }

func (c *Cache) entriesOf(subject string) []entry {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.entries[subject]
}

func (c *Cache) add(subject string, e entry) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.entries == nil {
		c.entries = map[string][]entry{}
	}
	c.entries[subject] = append(c.entries[subject], e)
}
