//go:build linux

package docker

import (
	"errors"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/systemd"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/etcdconfig"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/staticpod"
)

func runningContainer(name, policy string, args ...string) container {
	c := container{ID: "id of " + name, Name: name, Path: "etcd", Args: args, HasBeenStartedBefore: true}
	c.State.Running, c.RestartPolicy.Name = true, policy
	return c
}

// underUnit returns a sound host whose unit has `docker run --name kv` as its command.
func underUnit() *situation {
	c, settings := runningContainer("kv", "no"), etcdconfig.Of([]string{"data-dir=/data"})
	return &situation{
		declared:   &layout.Container{Name: "kv"},
		files:      files{name: "kv", settings: settings, dataDir: "/var/lib/kv"},
		dockerd:    systemd.UnitState{Name: layout.DockerUnit, Active: "active", Busy: true},
		unit:       systemd.UnitState{Name: "etcd.service", Active: "active", Busy: true},
		containers: []container{c},
		running:    []*process{{container: c.ID, settings: settings, dataDir: "/var/lib/kv"}},
	}
}

func TestAContainerThatWouldNotComeBackHasAProblem(t *testing.T) {
	oneshot := func(s *situation) { s.unit.Oneshot, s.unit.Exited = true, true }
	for name, c := range map[string]struct {
		change func(*situation)
		want   harness.ProblemKind
	}{
		"as installed":                            {func(*situation) {}, ""},
		"under a oneshot unit":                    {oneshot, ""},
		"renamed in its unit":                     {func(s *situation) { s.files.name, s.containers[0].Name = "new", "new" }, ""},
		"without a name in its unit":              {func(s *situation) { s.declared.Name, s.files.name = "", "" }, ""},
		"from files that only Docker understands": {func(s *situation) { s.files.err, s.containers[0].Created = errors.New("unknown"), time.Now() }, ""},
		"with files that were broken later":       {func(s *situation) { s.files.err, s.understood = errors.New("broken"), time.Now() }, harness.ProblemUnitDiffers},
		"beside a proxy": {func(s *situation) {
			s.containers = append(s.containers, runningContainer("proxy", "always", "grpc-proxy", "start"))
		}, ""},
		"beside another server":    {func(s *situation) { s.containers = append(s.containers, runningContainer("old", "always")) }, harness.ProblemSecondContainer},
		"started without its unit": {func(s *situation) { s.unit.Busy = false }, harness.ProblemByHand},
		"outside Docker":           {func(s *situation) { s.running[0].container = "" }, harness.ProblemByHand},
		"without a volume":         {func(s *situation) { s.running[0].dataDir = staticpod.ContainerRoot + "/data" }, harness.ProblemVolatile},
		"with another volume":      {func(s *situation) { s.running[0].dataDir = "/srv/restored" }, harness.ProblemUnitDiffers},
		"without the policy of its files": {func(s *situation) {
			oneshot(s)
			s.files.restartPolicy = "always"
		}, harness.ProblemRestartPolicy},
	} {
		s := underUnit()
		c.change(s)
		var got harness.EtcdState
		if s.describe(&got); got.ProblemKind != c.want {
			t.Errorf("%s: got the problem %q (%s), want %q", name, got.ProblemKind, got.Problem, c.want)
		}
	}
}

func TestAnOldProblemDoesNotHideANewOne(t *testing.T) {
	for name, weaken := range map[string]func(*situation){
		"volatile data":     func(s *situation) { s.running[0].dataDir, s.files.dataDir = "/tmp/data", "/tmp/data" },
		"no restart policy": func(s *situation) { s.unit.Name, s.unit.Busy, s.declared.Compose = "", false, &layout.ComposeService{} },
	} {
		s := underUnit()
		weaken(s)
		var before, after harness.EtcdState
		s.describe(&before)
		s.files.err, s.understood = errors.New("broken"), time.Now()
		s.describe(&after)
		if before.Problem == "" || after.Problem == before.Problem {
			t.Errorf("%s: the problem was %q, and is %q with broken files", name, before.Problem, after.Problem)
		}
	}
}
