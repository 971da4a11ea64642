//go:build linux

package lifecycle

import "testing"

func TestLastWordsHaveNoValueOfAStartScript(t *testing.T) {
	var words LastWords
	words.Add([]byte("+ WIDGET=marble\n"))
	if got, want := words.String(), "+ WIDGET=***"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
