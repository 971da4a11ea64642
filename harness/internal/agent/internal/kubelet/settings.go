//go:build linux

package kubelet

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
)

// SettingsFiles are the files from which the kubelet of a kubeadm node takes its flags and its configuration: see the drop-in
// 10-kubeadm.conf of Kubernetes' deb and rpm packages.
var SettingsFiles = []string{"/var/lib/kubelet/config.yaml", "/var/lib/kubelet/kubeadm-flags.env", "/etc/default/kubelet", "/etc/sysconfig/kubelet"}

// Settings has the digest of each file with the kubelet's settings, by path. That of a missing or blank file is "".
type Settings map[string]string

// GivenSettings returns the files as the node had them at its first boot. It keeps them at store for the later boots.
func GivenSettings(files []string, store string, isFirstBoot bool) (Settings, error) {
	given := Settings{}
	if !isFirstBoot {
		for _, file := range files {
			given[file] = ""
		}
		// If a recovery has removed or damaged the store, every file counts as changed.
		text, _ := os.ReadFile(store)
		_ = json.Unmarshal(text, &given)
		return given, nil
	}

	for _, file := range files {
		given[file] = digestOf(file)
	}
	text, err := json.Marshal(given)
	if err != nil {
		return nil, err
	}
	if err := os.MkdirAll(path.Dir(store), 0o755); err != nil {
		return nil, err
	}
	return given, os.WriteFile(store, text, 0o600)
}

func digestOf(file string) string {
	text, err := readManifest(file)
	if err != nil {
		return err.Error()
	}
	text = bytes.TrimSpace(text)
	if len(text) == 0 {
		return ""
	}
	return fmt.Sprintf("%x", sha256.Sum256(text))
}

// flagVariables returns the names of the variables with which a drop-in has given flags to this process, such as
// KUBELET_EXTRA_ARGS. The simulated unit itself sets none.
func flagVariables() (names []string) {
	for _, variable := range os.Environ() {
		if name, value, _ := strings.Cut(variable, "="); strings.HasPrefix(name, "KUBELET_") && value != "" {
			names = append(names, name)
		}
	}
	return names
}

// checkSettings reports the settings of a starting kubelet that the node was not given, because only a real kubelet can judge
// them. Missing files are left to checkAwaitedSettings.
func (k *Kubelet) checkSettings(variables []string) {
	for _, name := range variables {
		k.History.Record(nil, &harness.HostEvent{Kind: harness.KubeletSettingChanged, Text: name})
	}
	k.node.awaited = k.reportChanged(slices.Sorted(maps.Keys(k.config.Node.Settings)))
}

// checkAwaitedSettings is called while etcd runs. Until then a recovery can put a missing file back, because systemd keeps
// restarting a kubelet that fails without it.
func (k *Kubelet) checkAwaitedSettings() {
	for _, file := range k.reportChanged(k.node.awaited) {
		k.History.Record(nil, &harness.HostEvent{Kind: harness.KubeletSettingMissing, Text: file})
	}
	k.node.awaited = nil
}

// reportChanged reports the files that have another content than the node was given, and returns those that it has lost.
func (k *Kubelet) reportChanged(files []string) (missing []string) {
	for _, file := range files {
		switch digestOf(file) {
		case k.config.Node.Settings[file]:
		case "":
			missing = append(missing, file)
		default:
			k.History.Record(nil, &harness.HostEvent{Kind: harness.KubeletSettingChanged, Text: file})
		}
	}
	return missing
}
