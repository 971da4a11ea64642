package cli

import (
	"maps"
	"slices"
	"strings"
	"testing"
)

func TestInitNamesAndExplainsEveryHazardThatItAccepts(t *testing.T) {
	const passwords = "auth: password\npasswords: {root: made-up-1, billing: made-up-2}\n"
	const application = "hosts: {app-1: {etcd: false}}\napplications: {billing: {prefix: /billing/, host: app-1, check: 'true'}}\n"
	for name, c := range map[string]struct {
		cluster string // cluster.yaml; "": the example
		want    string
		advice  string
	}{
		"the example":       {"", "[no-split-brain]", "keep them off the network"},
		"unknown clients":   {passwords, "[no-split-brain old-tokens-work]", "Restart every client that logs in with a password, for example as billing or root."},
		"a declared client": {passwords + application, "[no-split-brain]", "keep them off the network"},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPlanApp(t)
			command := "init plan"
			if c.cluster != "" {
				writeInput(t, "cluster/cluster.yaml", c.cluster)
				command += " --cluster cluster"
			}
			p.call(command, exitHeld, c.advice)
			output, plan := p.stderr.String(), fileText(t, "plan/firedrill.yaml")
			expectTexts(t, plan, c.advice)

			p.call("test --plan plan/firedrill.yaml", exitHeld)
			accepted := map[string]bool{}
			for _, j := range p.jobs {
				for _, hazard := range j.Options.AcceptedHazards {
					accepted[hazard] = true
				}
			}
			p.same("the accepted hazards", slices.Sorted(maps.Keys(accepted)), c.want)

			lines := strings.Split(plan, "\n")
			for i, line := range lines {
				if hazard := strings.TrimPrefix(line, "      - "); accepted[hazard] {
					reason, isComment := strings.CutPrefix(lines[i-1], "      # ")
					if !isComment {
						t.Errorf("line %d of the plan accepts %s without a comment", i+1, hazard)
					}
					expectTexts(t, output, hazard+", in ", reason)
				}
			}
		})
	}
}
