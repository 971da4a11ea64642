// Package statistics computes medians with confidence intervals, 95th percentiles, linear fits and two-sample significance
// tests.
//
// The samples are durations with an unknown distribution, so nothing assumes normality: quantiles are measured values, and
// intervals and tests are rank-based. The algorithms come from gonum, montanaflynn/stats and Go's benchmark tools.
//
// It is separate so that policies and trends count in the same way, and so that its results can be compared with published
// ones.
package statistics
