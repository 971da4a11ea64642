package statistics

import (
	"slices"

	"github.com/montanaflynn/stats"
	"gonum.org/v1/gonum/mathext"
)

const (
	// EnoughForP95 is the minimum sample size for a 95th percentile. In a smaller sample, it would equal the maximum.
	EnoughForP95 = 20
	// Level is the minimum confidence of an interval for the median. Five values are enough: their full range has a confidence
	// of 93.75%.
	Level = 0.9
)

// Median returns the nearest-rank median, which is always one of the values. The sample must not be empty.
func Median(figures []float64) float64 { return Middle(slices.Sorted(slices.Values(figures))) }

// Middle returns the median of sorted values of any type. Of an even number, that is the lower of the two in the middle.
func Middle[T any](sorted []T) T { return sorted[(len(sorted)-1)/2] }

// P95 returns the nearest-rank 95th percentile. ok is false if there are fewer than EnoughForP95 values.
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

// Interval is a confidence interval for the median.
type Interval struct {
	Low, High  float64
	Confidence float64 // from 0 to 1
}

// MedianInterval returns the narrowest interval between symmetric ranks that contains the true median with at least the given
// confidence. It assumes only that each value is equally likely to be above or below the median. ok is false if the sample is
// too small.
func MedianInterval(figures []float64, confidence float64) (i Interval, ok bool) {
	n := len(figures)
	// atMost is how likely at most k measurements are below the median: the binomial distribution function.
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
