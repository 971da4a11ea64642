package statistics

import (
	"math"

	"github.com/montanaflynn/stats"
	"gonum.org/v1/gonum/floats"
)

// Line is a least-squares linear fit.
type Line struct {
	Fixed float64 // the intercept
	Slope float64 // the increase per unit of x
	// R2 is the fraction of the variance that the line explains. It is 1 if there is no variance.
	R2       float64
	Residual float64 // standard deviation of the residuals, with n−2 degrees of freedom
	Worst    float64 // the largest absolute residual
}

// FitLine fits a line to the points (x, y). ok is false if there are fewer than three points, or all x are equal.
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
		// Variance fails only without measurements.
		unexplained, _ := stats.Variance(left)
		total, _ := stats.Variance(y)
		l.R2 -= unexplained / total
	}
	return l, true
}
