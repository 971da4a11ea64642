// Package manualpage finds the pages of the manual by their topics, and turns their Markdown into text for a terminal.
package manualpage
