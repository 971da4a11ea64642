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

func TestAStartScriptHasFinishedWhenEtcdRunsAloneInItsUnit(t *testing.T) {
	const started = "1 0 S 0::/init.scope\n7 1 S 0::/system.slice/kv.service\n8 7 S 0::/system.slice/kv.service\n"
	for other, want := range map[string]bool{
		"9 1 S 0::/system.slice/ssh.service":                 true,
		"9 8 Z 0::/system.slice/kv.service":                  true,
		"9 7 S 0::/system.slice/kv.service":                  false,
		"9 1 S 1:name=systemd:/system.slice/kv.service,0::/": false,
	} {
		if got := runsAloneInUnit(started+other, "kv.service", 8); got != want {
			t.Errorf("%s: got %t, want %t", other, got, want)
		}
	}
}
