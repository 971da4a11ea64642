package policy

import (
	"fmt"
	"math"
	"slices"
	"strconv"

	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
	"github.com/etcd-firedrill/firedrill/reports/statistics"
)

// MinSizes is the number of database sizes required for a linear fit. Two sizes would always fit perfectly.
const MinSizes = 3

// minGrowthRuns is the number of runs per size required to report growth per GiB. One run cannot distinguish growth from noise.
const minGrowthRuns = 2

// minR2 is the share of the variance that a line must explain.
const minR2 = 0.9

// resolutionMS is the precision of a measured time.
const resolutionMS = 1

const gib = 1 << 30

// fit computes a linear fit of each phase's duration against the database size, for each procedure, cluster size and value
// size.
func (r *Result) fit() {
	r.Fits = []Fit{}
	r.Unfitted = nil
	for _, line := range lists.Distinct(r.Points(), Point.withoutSize) {
		counting := lists.Filter(r.Runs, func(run Run) bool { return run.withoutSize() == line && run.Counts() && run.DatabaseBytes != 0 })
		subject := fmt.Sprintf("%s with %s and values of %d bytes", line.Procedure, words.Count(line.Members, "member"), line.ValueSize)
		if sizes := repeatedSizes(counting); len(sizes) < MinSizes {
			r.Unfitted = append(r.Unfitted, fmt.Sprintf("%s: only %d of the %d sizes required for a linear fit have %d counted runs each", subject,
				len(sizes), MinSizes, minGrowthRuns))
			continue
		}

		var unsupported []string
		for _, phase := range Phases() {
			f, ok := fitPhase(line, phase, counting)
			if !ok {
				continue
			}
			if f.isSupported() {
				r.Fits = append(r.Fits, f)
			} else {
				unsupported = append(unsupported, strconv.Quote(phase.Words()))
			}
		}
		if len(unsupported) > 0 {
			r.Unfitted = append(r.Unfitted, fmt.Sprintf("%s: the measurements of %s do not fit a straight line", subject, words.And(unsupported)))
		}
	}
}

// isSupported reports whether the line is close to the measurements, and could be the cost of real work: neither its fixed time
// nor its growth is negative.
func (f Fit) isSupported() bool { return f.R2 >= minR2 && f.Fixed >= 0 && f.PerGiB >= 0 }

func (p Point) withoutSize() Point {
	p.Size = 0
	return p
}

func sizesOf(runs []Run) []Size { return lists.Distinct(runs, func(run Run) Size { return run.Size }) }

// repeatedSizes returns the sizes that have at least minGrowthRuns runs.
func repeatedSizes(runs []Run) []Size {
	return lists.Filter(sizesOf(runs), func(size Size) bool {
		return lists.Count(runs, func(run Run) bool { return run.Size == size }) >= minGrowthRuns
	})
}

func fitPhase(line Point, phase Phase, runs []Run) (f Fit, ok bool) {
	runs = lists.Filter(runs, func(run Run) bool {
		_, seen := run.Phases[phase]
		return seen
	})
	if len(repeatedSizes(runs)) < MinSizes {
		return f, false
	}
	bytes := lists.Map(runs, func(run Run) int64 { return run.DatabaseBytes })
	x := lists.Map(bytes, func(n int64) float64 { return float64(n) / gib })
	y := lists.Map(runs, func(run Run) float64 { return float64(run.Phases[phase]) })
	l, ok := statistics.FitLine(x, y)
	if l.Fixed < 0 && -l.Fixed <= max(l.Residual, resolutionMS) {
		l = fitThroughOrigin(x, y) // the time is proportional to the size, and noise made the fixed time negative
	}
	return Fit{
		Procedure: line.Procedure, Members: line.Members, ValueSize: line.ValueSize, Phase: phase,
		Fixed: l.Fixed, PerGiB: l.Slope, R2: l.R2, Residual: l.Residual, Worst: l.Worst, Figures: len(x), From: slices.Min(bytes), To: slices.Max(bytes),
	}, ok
}

// fitThroughOrigin returns the least-squares line without a fixed time. Its R² is relative to the mean, like that of other lines.
func fitThroughOrigin(x, y []float64) (l statistics.Line) {
	n := float64(len(x))
	var xy, xx, mean float64
	for i := range x {
		xy += x[i] * y[i]
		xx += x[i] * x[i]
		mean += y[i] / n
	}
	l.Slope = xy / xx

	var unexplained, total float64
	for i := range x {
		distance := y[i] - l.Slope*x[i]
		unexplained += distance * distance
		total += (y[i] - mean) * (y[i] - mean)
		l.Worst = max(l.Worst, math.Abs(distance))
	}
	l.Residual = math.Sqrt(unexplained / (n - 1))
	l.R2 = 1 - unexplained/total
	return l
}
