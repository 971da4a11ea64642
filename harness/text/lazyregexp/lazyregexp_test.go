package lazyregexp

import "testing"

func panics(f func()) (did bool) {
	defer func() { did = recover() != nil }()
	f()
	return false
}

func TestATestFindsAWrongPatternThatItDoesNotUse(t *testing.T) {
	if !panics(func() { New("(") }) {
		t.Error("New accepted a wrong pattern, want a panic")
	}
}

func TestAProgramCompilesAPatternAtItsFirstUse(t *testing.T) {
	wrong := newFor("firedrill", "(")
	if !panics(func() { wrong.MatchString("") }) {
		t.Error("the first use accepted a wrong pattern, want a panic")
	}
	if got := newFor("firedrill", `m\d`).FindString("on m2"); got != "m2" {
		t.Errorf("found %q, want m2", got)
	}
}
