package statistics

import (
	"math"

	"github.com/montanaflynn/stats"
	"gonum.org/v1/gonum/floats"
)

// Line is the straight line that leaves the least squares.
type Line struct {
	Fixed float64 // at x = 0
	Slope float64 // for each x more
	// R2 is the part of the variance that the line explains, of 1; 1 where there
	// is no variance.
	R2       float64
	Residual float64 // standard deviation of what it leaves, with n−2 degrees of freedom
	Worst    float64 // greatest distance of a figure from it
}

// FitLine draws a line through figures. ok is false for fewer than three of them, and where
// all x are the same.
func FitLine(x, y []float64) (l Line, ok bool) {
	if len(x) != len(y) || len(x) < 3 || floats.Min(x) == floats.Max(x) {
		return Line{}, false
	}
	points := make(stats.Series, len(x))
	for i := range x {
		points[i] = stats.Coordinate{X: x[i], Y: y[i]}
	}
	fitted, err := stats.LinearRegression(points)
	if err != nil {
		return Line{}, false
	}
	first := fitted[floats.MinIdx(x)]
	last := fitted[floats.MaxIdx(x)]
	l.Slope = (last.Y - first.Y) / (last.X - first.X)
	l.Fixed = first.Y - l.Slope*first.X
	left := make([]float64, len(x))
	for i := range x {
		left[i] = y[i] - fitted[i].Y
	}
	l.Residual = floats.Norm(left, 2) / math.Sqrt(float64(len(left)-2))
	l.Worst = floats.Norm(left, math.Inf(1))
	l.R2 = 1
	if floats.Min(y) != floats.Max(y) {
		// Variance fails only without figures.
		unexplained, _ := stats.Variance(left)
		total, _ := stats.Variance(y)
		l.R2 -= unexplained / total
	}
	return l, true
}
