package debianhosts

import "testing"

func TestOnlyAnUnrequestedFailureIsACrash(t *testing.T) {
	for events, want := range map[string]int{
		"":                              0,
		"die a 0\n":                     0,
		"die a 28\ndie a 1\n":           28,
		"die a 137\n":                   137,
		"kill a \nkill a \ndie a 137\n": 0,
		"kill a \ndie a 143\ndie a 2\n": 2,
		"kill b \ndie a 1\ndie b 143\n": 1,
	} {
		if got := firstCrash(events); got != want {
			t.Errorf("%q: got status %d, want %d", events, got, want)
		}
	}
}
