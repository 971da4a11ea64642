package drill

import (
	"fmt"
	"strings"
	"testing"
)

func TestAPlanExpandsTheNamesOfItsVictims(t *testing.T) {
	s := quorumLostByRunbook(t)
	args := []string{"{victim}", "{survivor}"}
	for _, c := range []struct {
		victims []string
		want    string
	}{
		{[]string{"m1"}, `["db-1 db-3" "db-2"]`},
		{nil, `["db-2 db-3" "db-1"]`},
	} {
		p, err := newPlan(s, Options{Cluster: "../../fixtures/clusters/tls", Victims: c.victims, Runbook: RunbookOptions{Args: args}})
		if err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprintf("%q", p.runbook.Options.Args); got != c.want {
			t.Errorf("victims %v: got the arguments %s, want %s", c.victims, got, c.want)
		}
	}
}

func TestAPlaceholderWithoutVictimsIsRefused(t *testing.T) {
	s := quorumLostByRunbook(t)
	s.Choices = nil
	_, err := newPlan(s, Options{Cluster: "../../fixtures/clusters/tls", Runbook: RunbookOptions{Args: []string{"{victim}"}}})
	if err == nil || !strings.Contains(err.Error(), "have no value") {
		t.Errorf("got %v, want a refusal", err)
	}
}
