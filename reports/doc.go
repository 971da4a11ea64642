// Package reports turns the evidence of a drill into a Report, whose JSON form is
// report.json, with figures measured from the ledger alone. If people recovered the
// cluster, GameDay holds what they did, and Compare lays it beside the documented procedure.
//
// It is apart from the drill because a report must be obtainable from stored evidence years later, by the same code that
// made the first one: it runs nothing and reads no clock. reports/render decides how a report looks.
package reports
