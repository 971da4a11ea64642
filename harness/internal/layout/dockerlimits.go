package layout

import (
	"encoding/json"
	"errors"
	"fmt"
	"path"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// checkKeys refuses the keys and flags with which a drill's Docker cannot start the container.
func (d *inDocker) checkKeys() error {
	var obstacles []error
	for _, word := range d.Unavailable {
		err := fmt.Errorf("%s: Docker in a drill does not support %s, because the hosts cannot reach other servers", d.placeOf(word), word)
		obstacles = append(obstacles, hint.Add(err, "remove %s from the copied file", word))
	}
	return errors.Join(obstacles...)
}

// checkDataDir rejects a data directory whose path in a drill would differ from its path on the user's nodes.
func (d *inDocker) checkDataDir() error {
	n := d.node
	if root, f := n.dockerRoot(); root != path.Dir(DockerVolumes) && strings.HasPrefix(n.DataDir, DockerVolumes) {
		return hint.Add(fmt.Errorf("%s: etcd's named volume is under %s, but in a drill it is under %s", n.cluster.place(f, f.lineOf("data-root")), root,
			DockerVolumes),
			"remove data-root from the copied file; the runbook must then find the volume by name or with `docker volume inspect`")
	}
	if n.Unit == "" && strings.HasPrefix(n.DataDir, "/root/") && !strings.HasPrefix(d.caller.Dir+"/", "/root/") && !n.sourcesHave("/root/") {
		return hint.Add(fmt.Errorf("%s: etcd's data is under ~ or $HOME, so its path depends on the user who creates the container", n.start),
			"use an absolute path in the copied file")
	}
	return nil
}

// placeOf returns the file and line where a word first appears at or after the container's definition. Later occurrences may
// belong to other services.
func (d *inDocker) placeOf(word string) string {
	f, from := d.definition()
	for i, line := range strings.Split(f.text(), "\n") {
		if i+1 >= from && hasWord(line, word) {
			return d.node.cluster.place(f, i+1)
		}
	}
	return d.node.placeOf(word)
}

// dockerRoot returns the directory of Docker's data on the user's node, and the file that may name it.
func (n *node) dockerRoot() (string, File) {
	daemon := struct {
		Root string `json:"data-root"`
	}{path.Dir(DockerVolumes)}
	f, _ := n.file("/etc/docker/daemon.json")
	_ = json.Unmarshal(f.Content, &daemon) // on error, the default is kept
	return path.Clean(daemon.Root), f
}

func (n *node) sourcesHave(text string) bool {
	for _, f := range n.sources {
		if strings.Contains(f.text(), text) {
			return true
		}
	}
	return strings.Contains(n.Container.Start, text)
}
