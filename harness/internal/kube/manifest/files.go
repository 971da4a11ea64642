package manifest

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"path"
	"runtime"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
)

// DefinitionsDir is the subdirectory for CustomResourceDefinitions. kubectl must wait for them before it creates their objects.
const DefinitionsDir = "definitions"

// order lists the kinds so that an object finds what it needs. A quota is last, because it refuses objects until its controller
// has counted the usage.
var order = []string{
	"Namespace", "LimitRange", "NetworkPolicy.networking.k8s.io", "ServiceAccount", "Secret", "ConfigMap",
	"Role.rbac.authorization.k8s.io", "RoleBinding.rbac.authorization.k8s.io", "PersistentVolumeClaim", "Service", otherKinds,
	"Pod", "ReplicationController", "ReplicaSet.apps", "Deployment.apps", "StatefulSet.apps", "DaemonSet.apps", "Job.batch",
	"CronJob.batch", "ResourceQuota",
}

const otherKinds = "*"

// Files returns a file for each kind, by its relative path. kubectl reads a directory in the order of the names.
func Files(objects []*Object) (map[string][]byte, error) {
	groups := map[string][]*Object{}
	for _, o := range objects {
		groups[o.fileName()] = append(groups[o.fileName()], o)
	}
	files := map[string][]byte{}
	for _, name := range slices.Sorted(maps.Keys(groups)) {
		text, extension, err := encode(groups[name])
		if err != nil {
			return nil, err
		}
		files[name+extension] = text
	}
	return files, nil
}

func (o *Object) fileName() string {
	name := strings.Map(func(r rune) rune {
		if (r >= 'a' && r <= 'z') || (r >= '0' && r <= '9') || r == '.' {
			return r
		}
		return '-'
	}, strings.ToLower(o.kind()))
	switch {
	case o.kind() == definitionKind:
		return path.Join(DefinitionsDir, name)
	case o.String() == defaultAccount: // see Caveat
		name += "-default"
	}
	return fmt.Sprintf("%02d-%.200s", cmp.Or(1+slices.Index(order, o.kind()), 1+slices.Index(order, otherKinds)), name)
}

// encode writes YAML. It writes JSON if YAML would not give the same objects back, as happens with some control characters.
func encode(objects []*Object) (text []byte, extension string, err error) {
	asJSON := make([][]byte, len(objects))
	asYAML := make([][]byte, len(objects)) // nil for an object that YAML changes
	for i, o := range objects {
		if asJSON[i], err = json.Marshal(o.Object); err != nil {
			return nil, "", fmt.Errorf("encode %q as JSON", o)
		}
	}

	var converters crew.Crew
	cores := runtime.GOMAXPROCS(0)
	for first := range cores {
		converters.Go(func() {
			for i := first; i < len(objects); i += cores {
				document, _ := yaml.JSONToYAML(asJSON[i]) // after an error, got differs
				if got, _ := yaml.YAMLToJSON(document); bytes.Equal(got, asJSON[i]) {
					asYAML[i] = append([]byte("---\n"), document...)
				}
			}
		})
	}
	converters.Wait()

	if slices.ContainsFunc(asYAML, func(document []byte) bool { return document == nil }) {
		return append(bytes.Join(asJSON, []byte("\n")), '\n'), ".json", nil
	}
	return slices.Concat(asYAML...), ".yaml", nil
}
