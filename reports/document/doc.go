// Package document reads the results that firedrill stored or printed, of every kind.
// This package is for firedrill's own use.
package document
