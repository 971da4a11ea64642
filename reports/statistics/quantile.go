package statistics

import (
	"slices"

	"github.com/montanaflynn/stats"
	"gonum.org/v1/gonum/mathext"
)

const (
	// EnoughForP95 is how many figures a 95th percentile needs. With fewer it would be the
	// worst figure under another name.
	EnoughForP95 = 20
	// Level is the confidence that an interval for the median has at least. From
	// five figures on there is one that has it: from the least to the greatest,
	// with 93.75 %.
	Level = 0.9
)

// Median is the least figure that at least half of the figures do not exceed: one
// that was measured. There must be at least one figure.
func Median(figures []float64) float64 { return Middle(slices.Sorted(slices.Values(figures))) }

// Middle returns the median of sorted values of any type. Of an even number, that is the lower of the two in the middle.
func Middle[T any](sorted []T) T { return sorted[(len(sorted)-1)/2] }

// P95 is the least figure that at least 95 % of the figures do not exceed; ok is
// false where they are fewer than EnoughForP95.
func P95(figures []float64) (p95 float64, ok bool) {
	if len(figures) < EnoughForP95 {
		return 0, false
	}
	return percentile(figures, 95), true
}

func percentile(figures []float64, percent float64) float64 {
	figure, err := stats.PercentileNearestRank(figures, percent)
	if err != nil {
		panic("statistics: percentile of an empty sample")
	}
	return figure
}

// Interval encloses the true median, of which the figures are a sample.
type Interval struct {
	Low, High  float64
	Confidence float64 // that it does, of 1
}

// MedianInterval is the narrowest interval, from one figure to another and as far
// from the least as from the greatest, that encloses the true median with at
// least this confidence. It assumes nothing of how figures are distributed: each
// is as likely above the median as below it. ok is false where they are too few.
func MedianInterval(figures []float64, confidence float64) (i Interval, ok bool) {
	n := len(figures)
	// atMost is how likely at most k figures are below the median: the binomial distribution function.
	atMost := func(k int) float64 { return mathext.RegIncBeta(float64(n-k), float64(k+1), 0.5) }
	rank := 0
	for rank < n/2 && 1-2*atMost(rank) >= confidence {
		rank++
	}
	if rank == 0 {
		return Interval{}, false
	}
	sorted := slices.Sorted(slices.Values(figures))
	return Interval{Low: sorted[rank-1], High: sorted[n-rank], Confidence: 1 - 2*atMost(rank-1)}, true
}
