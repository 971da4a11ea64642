// Package statistics computes what a number of figures can say, and no more: their median
// and how sure it is, their 95th percentile, a line through them, and whether two sets of
// them differ.
// This package is for firedrill's own use.
//
// The figures are times whose distribution is unknown, so nothing here assumes that they
// are normal: quantiles are figures that were measured, intervals and tests go by rank. The
// mathematics is that of gonum, montanaflynn/stats and Go's own benchmark tools.
//
// It is apart so that policies and trends count in the same way, and so that its results can be compared with published
// ones.
package statistics
