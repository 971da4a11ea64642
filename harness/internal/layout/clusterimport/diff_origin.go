package clusterimport

// origin says why the directory and a node differ.
type origin int

const (
	byUnknown origin = iota // the baseline cannot tell
	byNode
	byUser
	byBoth
	neverStated // the directory is handwritten or from an earlier release, and says nothing about it
)

// originOf returns the origin of a difference, given which sides still match the baseline.
func originOf(directoryMatches, nodeMatches bool) origin {
	switch {
	case directoryMatches && nodeMatches:
		return byUnknown
	case directoryMatches:
		return byNode
	case nodeMatches:
		return byUser
	}
	return byBoth
}

// decision is what an update does about a difference.
type decision int

const (
	leaveOpen decision = iota // neither the directory nor the baseline changes, so the difference is reported again
	takeNode
	keepDirectory
)

const (
	updateAdvice   = "to copy the nodes' changes into the directory, add --update"
	conflictAdvice = "to resolve the conflicts, replace your versions with `--update --prefer nodes`; " +
		"or merge the nodes' changes by hand, and confirm your versions with `--update --prefer directory`"
)

// decide reports a difference, and returns what the update must do about it.
func (c *comparison) decide(o origin, f Finding) decision {
	isConflict := o == byBoth || o == byUnknown
	switch {
	case c.keepsDirectory(o):
		f.Lines = nil // the user may have removed a secret
		c.report.Edits = append(c.report.Edits, f)
		return keepDirectory
	case c.options.Update && (!isConflict || c.options.Prefer == sideOfNodes):
		c.report.Updated = append(c.report.Updated, f)
		return takeNode
	case o == neverStated:
		f.Advice = "to add what the directory does not record, use --update"
		c.note(f)
	case o == byNode:
		c.differ(f, updateAdvice)
	case o == byBoth:
		f.Text += " (conflict: you have edited it too)"
		c.differ(f, conflictAdvice)
	default:
		f.Text += " (conflict: this may be your own edit)"
		c.differ(f, conflictAdvice)
	}
	return leaveOpen
}

func (c *comparison) keepsDirectory(o origin) bool {
	isConflict := o == byBoth || o == byUnknown
	return o == byUser || (isConflict && c.options.Update && c.options.Prefer == sideOfDirectory)
}
