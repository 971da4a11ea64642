package location

import (
	"slices"
	"testing"
)

func TestParse(t *testing.T) {
	for place, want := range map[string]Stack{
		"":                              nil,
		"step 3":                        {{"step 3", 0}},
		"12":                            {{"12", 0}},
		"a, b:c.sh:7":                   {{"a, b:c.sh", 7}},
		"lib.sh:3, called from r.sh:12": {{"lib.sh", 3}, {"r.sh", 12}},
	} {
		if got := Parse(place); !slices.Equal(got, want) {
			t.Errorf("Parse(%q) = %#v, want %#v", place, got, want)
		}
	}
}

func FuzzALocationPrintsAsItWasStored(f *testing.F) {
	for _, place := range []string{"", "r.sh:0", "r.sh:+1", "r.sh:01", "r.sh:", ":1", "a:1, called from ", "a:1, called from b:2"} {
		f.Add(place)
	}
	f.Fuzz(func(t *testing.T, place string) {
		if got := Parse(place).String(); got != place {
			t.Errorf("got %q, want %q", got, place)
		}
	})
}

func TestIsWithin(t *testing.T) {
	const place = "lib.sh:3, called from r.sh:12, called from r.sh:40"
	for outer, want := range map[string]bool{
		place: true, "lib.sh:3": true, "r.sh:12": true, "r.sh:12, called from r.sh:40": true,
		"": false, "r.sh:1": false, "b.sh:3": false, "r.sh:12, called from r.sh:41": false,
	} {
		if got := Parse(place).IsWithin(outer); got != want {
			t.Errorf("within %q: got %v, want %v", outer, got, want)
		}
	}
}

func TestOnlyCodeContinuesALine(t *testing.T) {
	for line, want := range map[string]int{
		"a &&": 1, "a ||": 1, "a | # note": 1, `sed 's/ #//' \`: 1, "echo $# |": 1,
		"a &": 2, "a # note |": 2, `a # note \`: 2, "- shell: |": 2,
	} {
		if _, first := (Frame{Line: 2}).CommandIn(line + "\nb\n"); first != want {
			t.Errorf("after %q, the command begins in line %d, want %d", line, first, want)
		}
	}
}

func TestCommandIn(t *testing.T) {
	const script = "# a comment \\\nsave\\\r\n--all |\ngzip\nlast\\"
	for line, want := range []struct {
		command string
		first   int
	}{{}, {"# a comment \\", 1}, {"save --all | gzip", 2}, {"save --all | gzip", 2}, {"save --all | gzip", 2}, {"last", 5}, {}} {
		if command, first := (Frame{Line: line}).CommandIn(script); command != want.command || first != want.first {
			t.Errorf("line %d: got %q at %d, want %+v", line, command, first, want)
		}
	}
}
