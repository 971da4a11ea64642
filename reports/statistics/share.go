package statistics

import (
	"math"

	"gonum.org/v1/gonum/stat/combin"
)

// Share is a proportion: Have runs out of Of.
type Share struct{ Have, Of int }

// CompareShares compares two proportions with Fisher's exact test. p is the two-sided p-value, computed as twice the smaller
// tail. least is the smallest p-value possible with these totals. Unless least is below Alpha, the samples are too small for p
// to be meaningful.
func CompareShares(before, after Share) (p, least float64) {
	have := before.Have + after.Have
	of := before.Of + after.Of
	low := max(0, have-before.Of)
	high := min(have, after.Of)
	// exactly returns the hypergeometric probability that after.Have is n.
	exactly := func(n int) float64 {
		return math.Exp(logBinomial(have, n) + logBinomial(of-have, after.Of-n) - logBinomial(of, after.Of))
	}
	var fewer, more float64
	for n := low; n <= high; n++ {
		if n <= after.Have {
			fewer += exactly(n)
		}
		if n >= after.Have {
			more += exactly(n)
		}
	}
	return min(1, 2*min(fewer, more)), min(1, 2*min(exactly(low), exactly(high)))
}

// logBinomial returns the logarithm of the binomial coefficient C(of, n).
func logBinomial(of, n int) float64 { return combin.LogGeneralizedBinomial(float64(of), float64(n)) }
