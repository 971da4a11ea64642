package clusterimport

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/system/userdir"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// runScript is the script that an import writes for a container that no file of the node describes.
const runScript = "/usr/local/sbin/create-etcd-container"

// inspected is the part of `docker inspect` that decides how etcd runs.
type inspected struct {
	Config struct {
		Image, User, WorkingDir string
		Entrypoint, Cmd, Env    []string
	}
	HostConfig struct {
		NetworkMode   string
		RestartPolicy struct{ Name string }
		PortBindings  map[string][]struct{ HostIP, HostPort string }
	}
	Mounts []inspectedMount // in no fixed order
}

type inspectedMount struct {
	Type, Name, Source, Destination string
	RW                              bool
}

// addRunScript adds a script that creates the container again, and returns its path.
func (n *node) addRunScript(c container) string {
	var all []inspected
	if err := json.Unmarshal([]byte(n.shell.need(showContainer, c.id).output), &all); err != nil || len(all) != 1 {
		n.shell.fail(fmt.Errorf("`docker inspect` did not describe the container %s", c.name))
		return ""
	}
	text := "#!/bin/sh\n# `firedrill cluster import` wrote this script from `docker inspect`.\n" + strings.Join(all[0].runLines(c.name), " \\\n    ") + "\n"
	if userdir.HasPrivateKey([]byte(text)) {
		n.shell.fail(hint.Add(fmt.Errorf("the settings of the container %s contain a private key", c.name),
			"write the `docker run` command manually, without the key"))
		return ""
	}
	n.files[runScript] = redacted(runScript, 0o755, text)
	n.note("no file creates the container %s, so the import wrote %s from its settings", c.name, runScript)
	return runScript
}

// runLines returns the command line of `docker run`, with a line for each flag.
func (c inspected) runLines(name string) []string {
	lines := []string{"docker run --detach"}
	add := func(flag, value string) {
		if value != "" {
			lines = append(lines, flag+" "+words.ScriptWord(value))
		}
	}
	add("--name", name)
	add("--restart", c.HostConfig.RestartPolicy.Name)
	add("--network", c.HostConfig.NetworkMode)
	add("--user", c.Config.User)
	add("--workdir", c.Config.WorkingDir)
	for _, inside := range sortedKeys(c.HostConfig.PortBindings) {
		for _, to := range c.HostConfig.PortBindings[inside] {
			add("--publish", strings.TrimLeft(to.HostIP+":"+to.HostPort+":"+inside, ":"))
		}
	}
	slices.SortFunc(c.Mounts, func(a, b inspectedMount) int { return strings.Compare(a.Destination, b.Destination) })
	for _, m := range c.Mounts {
		if source := map[string]string{"bind": m.Source, "volume": m.Name}[m.Type]; source != "" {
			add("--volume", source+":"+m.Destination+map[bool]string{false: ":ro"}[m.RW])
		}
	}
	for _, variable := range c.Config.Env {
		if !strings.HasPrefix(variable, "PATH=") { // the drill's image has its own
			add("--env", variable)
		}
	}
	command := slices.Concat(c.Config.Entrypoint, c.Config.Cmd)
	if len(c.Config.Entrypoint) > 0 {
		add("--entrypoint", command[0])
		command = command[1:]
	}
	for _, word := range append([]string{c.Config.Image}, command...) {
		lines = append(lines, words.ScriptWord(word))
	}
	return lines
}
