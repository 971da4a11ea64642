package diagnosis

import (
	"fmt"
	"slices"
	"strings"
)

// survivorMistaken detects a recovery that removed the data of the only survivor, and then failed to find data on a lost host.
func survivorMistaken(d *drill) *mistake {
	v, f := d.Victims, d.failure
	if v == nil || f == nil || len(v.Hosts) != len(d.BornHosts)-1 || !slices.Contains(v.Hosts, f.Host) {
		return nil
	}
	removal := d.removal(v.Survivor)
	if removal == nil || d.restoreOn(f.Host) != nil || !strings.Contains(f.output, removal.Name+"/member") {
		return nil
	}
	return &mistake{
		fmt.Sprintf("The data of the only survivor, %s, was removed. The recovery then looked for data on %s, which was lost.", v.Survivor, f.Host),
		"Find out which host still has data before you delete anything, or have the operator specify the host.", d.wiper(v.Survivor),
	}
}
