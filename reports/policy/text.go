package policy

import (
	"bytes"

	"go.yaml.in/yaml/v3"

	"github.com/etcd-firedrill/firedrill/harness/text/yamlfile"
)

// ReadYAML is yamlfile.Read for a text.
func ReadYAML(text []byte) (top *yaml.Node, err error) { return yamlfile.Read(bytes.NewReader(text)) }
