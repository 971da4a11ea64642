package cli

import (
	"strings"
	"testing"

	"github.com/spf13/cobra"
)

// A sweep that is repeated or resumed gets the same disks.
func TestFlagsOfPodsAreRepeatedInLaterCommands(t *testing.T) {
	c, p := &cobra.Command{}, hostFlags{}
	p.add(c, false)
	c.Flags().Int("runs", 1, "")
	if err := c.ParseFlags([]string{"--runtime=kubernetes", "--runs=3", "--storage-class=fast", "--namespace=drills", "--image=x:1"}); err != nil {
		t.Fatal(err)
	}
	if got := strings.Join(p.podWords(), " "); got != "--namespace drills --storage-class fast" {
		t.Errorf("got %s", got)
	}
	if got := p.cleanCommand(); got != "firedrill clean --runtime kubernetes --namespace drills" {
		t.Errorf("hosts that were kept are removed by: %s", got)
	}
}
