package gameday

import (
	"fmt"
	"html/template"
	"maps"
	"slices"
	"time"
)

// view is the formatted content of a page. The template renders it first, and page.js again on every event. Neither interprets
// the content, so they cannot disagree.
type view struct {
	Title string `json:"title"`
	Phase Phase  `json:"phase"` // for the style sheet
	// Flags lists the conditions that are true now. Some elements are shown only if their flag is present.
	Flags  []string          `json:"flags"`
	Texts  map[string]cell   `json:"texts"`
	Tables map[string]table  `json:"tables"`
	Paths  map[string]string `json:"paths"` // the charts' SVG paths
	Meter  meter             `json:"meter"`
}

// cell is a text, optionally followed by a live timer.
type cell struct {
	Text    string        `json:"text"`
	Tone    string        `json:"tone,omitempty"`  // held, violated, open, muted, absent
	Count   string        `json:"count,omitempty"` // the timer's format, such as countFor
	At      time.Duration `json:"at_ns,omitempty"` // the moment that it counts from
	Running string        `json:"-"`               // the timer's current text: see view.at
}

// row is a line of a table, or of a list.
type row struct {
	Tone  string `json:"tone,omitempty"`
	Cells []cell `json:"cells"`
}

// table is a table, or a list if it has no heads.
type table struct {
	Heads []string `json:"heads,omitempty"`
	Rows  []row    `json:"rows"`
	None  string   `json:"none"` // shown if there are no rows
}

// meter is the progress bar for the team's time limit.
type meter struct {
	Spent time.Duration `json:"spent_ns"`
	Whole time.Duration `json:"whole_ns"`
	Runs  bool          `json:"runs"`
}

// at fills in the text of every timer as of now, for browsers without JavaScript.
func (v view) at(now time.Duration) view {
	for name, c := range v.Texts {
		c.Running = running(c.Count, c.At, now)
		v.Texts[name] = c
	}
	for _, t := range v.Tables {
		for _, r := range t.Rows {
			for i, c := range r.Cells {
				r.Cells[i].Running = running(c.Count, c.At, now)
			}
		}
	}
	return v
}

// sheet is the data passed to a page's template.
type sheet struct {
	Name    string // of the page
	Server  string // the server's nonce
	Now     time.Duration
	WallURL string // for the facilitator, to pass on
	view
}

// slot is a cell with its name.
type slot struct {
	Slot string
	cell
}

// Cell returns the named text. An unknown name is an error, so that it cannot silently render as blank.
func (s sheet) Cell(name string) (slot, error) {
	c, ok := s.Texts[name]
	if !ok {
		return slot{}, fmt.Errorf("no text %q", name)
	}
	return slot{name, c}, nil
}

// place is a table with its name.
type place struct {
	Slot string
	table
}

// Table returns a table.
func (s sheet) Table(name string) (place, error) {
	t, ok := s.Tables[name]
	if !ok {
		return place{}, fmt.Errorf("no table %q", name)
	}
	return place{name, t}, nil
}

// When returns the attributes of an element that is shown only under a flag.
func (s sheet) When(flag string) template.HTMLAttr {
	hidden := " hidden"
	if slices.Contains(s.Flags, flag) {
		hidden = ""
	}
	return template.HTMLAttr(fmt.Sprintf("data-when=%q%s", flag, hidden))
}

// flagsOf returns the names of what is true.
func flagsOf(is map[string]bool) []string {
	maps.DeleteFunc(is, func(_ string, is bool) bool { return !is })
	return slices.Sorted(maps.Keys(is))
}
