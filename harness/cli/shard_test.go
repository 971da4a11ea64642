package cli

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/batch"
)

// The shards together run what one command would, and each report says where in it the drill belongs.
func TestEveryDrillIsInOneShard(t *testing.T) {
	ran := map[string]int{}
	for shard := 1; shard <= 4; shard++ {
		s := newTestApp(t)
		s.execute(t.Context(), "run", "held", "violated", "inconclusive", "--repeat", "3", "--shard", fmt.Sprintf("%d/4", shard))
		if len(s.options) < 2 || len(s.options) > 3 {
			t.Errorf("shard %d of 4 has %d of 9 drills", shard, len(s.options))
		}
		for _, o := range s.options {
			b := o.Batch
			if b.Shard != shard || b.Shards != 4 || b.Drills() != 9 {
				t.Errorf("shard %d: %+v", shard, b)
			}
			ran[fmt.Sprint(b.Scenario(b.Drill), " ", b.Repetition(b.Drill))]++
		}
	}
	if diff := cmp.Diff(map[string]int{
		"held 1": 1, "held 2": 1, "held 3": 1, "violated 1": 1, "violated 2": 1, "violated 3": 1, "inconclusive 1": 1, "inconclusive 2": 1, "inconclusive 3": 1,
	}, ran); diff != "" {
		t.Error(diff)
	}
}

// The pods of an Indexed Job count from 0.
func TestShardZeroIsTheLast(t *testing.T) {
	var s batch.Shard
	if err := s.Set("0/5"); err != nil || s.String() != "5/5" {
		t.Errorf("0/5 is %s, %v", &s, err)
	}
}

func TestShardsThatDoNotExist(t *testing.T) {
	for value, want := range map[string]string{
		"0/0": "from 1 to N", "-1/5": "from 1 to N", "6/5": "from 1 to N", "a/b": "from 1 to N", "2": "from 1 to N", "2/5/7": "from 1 to N",
		"2/3": "2 drills cannot be split into 3 shards",
	} {
		s := newTestApp(t)
		code := s.execute(t.Context(), "run", "held", "violated", "--shard", value)
		if said := s.stderr.String(); code != exitBroke || !strings.Contains(said, want) || !strings.Contains(said, "\nhint: ") || len(s.options) > 0 {
			t.Errorf("--shard %s: exit %d, %d drills, %s", value, code, len(s.options), said)
		}
	}
}
