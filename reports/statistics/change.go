package statistics

import (
	"cmp"
	"slices"

	"golang.org/x/perf/benchmath"
)

// Alpha is the significance level: a difference is significant if its p-value is below Alpha.
const Alpha = 0.05

// Comparison is the result of comparing two samples.
type Comparison struct {
	Before, After float64 // medians
	// Ratio is After over Before, the size of the difference; 0 where Before is 0.
	Ratio float64
	// P is the p-value of the two-sided Mann-Whitney U test. It is exact unless the samples are large.
	P float64
	// Least is the smallest p-value possible with these sample sizes. Unless it is below Alpha, the samples are too small for P
	// to be meaningful.
	Least float64
}

// Compare compares two samples. If one has no measurements, P and Least are 1.
func Compare(before, after []float64) Comparison {
	if len(before) == 0 || len(after) == 0 {
		return Comparison{P: 1, Least: 1}
	}
	c := Comparison{Before: Median(before), After: Median(after), P: mannWhitneyP(before, after)}
	if c.Before != 0 {
		c.Ratio = c.After / c.Before
	}
	// The p-value is smallest when the samples do not overlap.
	apart := make([]float64, len(before)+len(after))
	for i := range apart {
		apart[i] = float64(i)
	}
	c.Least = mannWhitneyP(apart[:len(before)], apart[len(before):])
	return c
}

func mannWhitneyP(a, b []float64) float64 {
	sample := func(figures []float64) *benchmath.Sample {
		return benchmath.NewSample(slices.Clone(figures), &benchmath.DefaultThresholds) // NewSample sorts its argument
	}
	return benchmath.AssumeNothing.Compare(sample(a), sample(b)).P
}

// Adjust applies the Benjamini-Hochberg correction to p-values, and returns them in the same order. This limits the false
// discovery rate to Alpha. Without it, one in twenty comparisons would be significant by chance.
func Adjust(p []float64) []float64 {
	order := make([]int, len(p))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(p[a], p[b]) })
	adjusted := make([]float64, len(p))
	least := 1.0
	for rank := len(order); rank > 0; rank-- {
		i := order[rank-1]
		least = min(least, p[i]*float64(len(p))/float64(rank))
		adjusted[i] = least
	}
	return adjusted
}
