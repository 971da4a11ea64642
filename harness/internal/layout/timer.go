package layout

// Timer holds the settings that make a systemd timer fire repeatedly (systemd.timer(5)).
type Timer struct {
	Calendar    []string // OnCalendar=
	AfterStart  []string // OnUnitActiveSec=
	AfterEnd    []string // OnUnitInactiveSec=
	RandomDelay string   // RandomizedDelaySec=
}

func timerOf(unit service) Timer {
	values := func(key string) (all []string) {
		for _, a := range unit["[Timer]"+key] {
			all = append(all, a.value)
		}
		return all
	}
	return Timer{
		Calendar: values("OnCalendar"), AfterStart: values("OnUnitActiveSec"), AfterEnd: values("OnUnitInactiveSec"),
		RandomDelay: unit.last("[Timer]RandomizedDelaySec").value,
	}
}

// Lines returns the settings as KEY=VALUE lines of a unit file.
func (t Timer) Lines() (lines []string) {
	add := func(key string, values ...string) {
		for _, value := range values {
			if value != "" {
				lines = append(lines, key+"="+value)
			}
		}
	}
	add("OnCalendar", t.Calendar...)
	add("OnUnitActiveSec", t.AfterStart...)
	add("OnUnitInactiveSec", t.AfterEnd...)
	add("RandomizedDelaySec", t.RandomDelay)
	return lines
}
