// Package manualpage finds the sections of the manual by topic or by search, and turns their Markdown into text for a terminal.
package manualpage
