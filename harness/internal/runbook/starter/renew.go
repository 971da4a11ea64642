package starter

// Renewal is a new text for a generated file that is no runbook.
type Renewal struct {
	Path, Text   string
	Conflict     string // why the file must stay, and get the text in a file next to it; "": it is replaced
	MayHaveEdits bool   // the file needs a backup
}

// Renew writes files by the rules of Update.
func (set *Set) Renew(renewals []Renewal) (Outcome, error) {
	u := &update{Set: set}
	for _, r := range renewals {
		f, err := readUserFile(r.Path)
		if err != nil {
			return Outcome{}, err
		}
		f.text = f.content // its line endings are no problem to report
		switch {
		case r.Conflict != "":
			u.propose(f, r.Text, r.Conflict)
		case r.MayHaveEdits:
			u.writeWithBackup(f, r.Text, "may have had edits", "carry over your edits")
		default:
			u.write(f, r.Text)
		}
	}
	err := u.apply()
	return u.outcome, err
}
