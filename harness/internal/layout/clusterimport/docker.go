package clusterimport

import (
	"encoding/json"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// dockerCgroup captures the ID of a container in /proc/PID/cgroup, with either of Docker's cgroup drivers.
var dockerCgroup = lazyregexp.New(`(?m)/docker[-/]([0-9a-f]{64})(?:\.scope)?$`)

// container is a running container of etcd.
type container struct {
	id, name string
	labels   map[string]string
}

// compose returns one of the labels that Compose gives its containers.
func (c container) compose(label string) string { return c.labels["com.docker.compose."+label] }

// inDocker returns the unit or command that creates the node's etcd container. ids are the containers that have an etcd
// process.
func (n *node) inDocker(ids []string, units map[string]string) []supervised {
	var found []container
	var names []string
	for _, id := range ids {
		name, labels, _ := strings.Cut(n.shell.ask(showLabels, id), " ")
		c := container{id: id, name: strings.TrimPrefix(name, "/")}
		if json.Unmarshal([]byte(labels), &c.labels) != nil {
			n.note("could not inspect etcd's container; the ssh user must be in the docker group, or have passwordless sudo")
		} else if c.labels["io.kubernetes.pod.name"] == "" {
			found = append(found, c)
			names = append(names, c.name)
		}
	}
	if len(found) > 1 {
		err := fmt.Errorf("the host runs etcd in the containers %s, but a drill supports only one member per host", words.And(names))
		n.shell.fail(hint.Add(err, "if they belong to different clusters, select a unit with --unit, or copy one cluster's files manually"))
	}
	if len(found) != 1 {
		return nil
	}
	n.containerID = found[0].id
	start := n.composeCommand(found[0])
	if unit := n.unitOfContainer(units); unit != "" {
		return []supervised{{unit: unit}}
	}
	if start == "" {
		start = n.addRunScript(found[0])
	}
	return []supervised{{dockerStart: start}}
}

// unitOfContainer returns the running unit that creates etcd's container, or "".
func (n *node) unitOfContainer(units map[string]string) string {
	later := strings.Fields(n.shell.ask(listAfterDocker))
	for _, unit := range sortedKeys(units) {
		mayCreate := strings.Contains(unit, "etcd") || slices.Contains(later, unit) || slices.Contains(later, "Before="+unit)
		if units[unit] == "active" && mayCreate && n.survey.CreatesEtcd(unit) {
			return unit
		}
	}
	return ""
}

// composeCommand adds the files of a container's project, and returns the command that creates it. It returns "" if
// Compose has not made the container, or if the node lacks these files.
func (n *node) composeCommand(c container) string {
	dir := c.compose("project.working_dir")
	if !isPath(dir) {
		return ""
	}
	var command strings.Builder
	command.WriteString("cd " + words.ScriptWord(dir) + " && docker compose -p " + words.ScriptWord(c.compose("project")) + " --project-directory .")
	for _, list := range []struct{ flag, label string }{{"-f", "project.config_files"}, {"--env-file", "project.environment_file"}} {
		for file := range strings.FieldsFuncSeq(c.compose(list.label), func(r rune) bool { return r == ',' }) {
			if !path.IsAbs(file) {
				file = path.Join(dir, file)
			}
			n.survey.Add(file)
			if !n.survey.Has(file) {
				n.note("Compose created %s from %s, which was not copied", c.name, words.Quote(file))
				return ""
			}
			command.WriteString(" " + list.flag + " " + words.ScriptWord(strings.TrimPrefix(file, dir+"/")))
		}
	}
	return command.String() + " up -d " + words.ScriptWord(c.compose("service"))
}

// refusePlatform returns an error if one of the units belongs to an unsupported platform, such as K3s.
func refusePlatform(units map[string]string) error {
	for _, unit := range sortedKeys(units) {
		if err := layout.RefusePlatform(unit, ""); err != nil {
			return err
		}
	}
	return nil
}
