// Package reports turns the evidence of a drill into a Report, whose JSON form is report.json. Measurements come only from the
// operation log. If people recovered the cluster, GameDay records their actions, and Compare compares them with the documented
// procedure.
//
// The package is separate from the code that runs drills, so that a report can be regenerated from stored evidence years later.
// It runs nothing and reads no clock. Package reports/render formats reports.
package reports
