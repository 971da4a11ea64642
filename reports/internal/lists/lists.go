package lists

import "slices"

// Map returns the result of f for each item. It never returns nil, so that JSON has [] for no items.
func Map[T, U any](items []T, f func(T) U) []U {
	results := make([]U, len(items))
	for i, item := range items {
		results[i] = f(item)
	}
	return results
}

// Filter returns the items that match, or nil.
func Filter[T any](items []T, match func(T) bool) (matches []T) {
	for _, item := range items {
		if match(item) {
			matches = append(matches, item)
		}
	}
	return matches
}

// Count returns the number of items that match.
func Count[T any](items []T, match func(T) bool) int { return len(Filter(items, match)) }

// Find returns the first item that matches, or nil.
func Find[T any](items []T, match func(T) bool) *T {
	if i := slices.IndexFunc(items, match); i >= 0 {
		return &items[i]
	}
	return nil
}

// Distinct returns the different keys of the items, in the order in which they first occur.
func Distinct[T any, K comparable](items []T, key func(T) K) (keys []K) {
	for _, item := range items {
		if k := key(item); !slices.Contains(keys, k) {
			keys = append(keys, k)
		}
	}
	return keys
}
