//go:build linux

package crictl

import (
	"os"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/kubelet"
)

// Of these files, a node is given only the first.
var settingsFiles = []string{"config.yaml", "default"}

const kubeletConfig = "staticPodPath: /etc/kubernetes/manifests\n"

func TestKubeletReportsSettingsThatTheNodeWasNotGiven(t *testing.T) {
	const changed, missing = string(harness.KubeletSettingChanged) + " ", string(harness.KubeletSettingMissing) + " "
	write := func(name, content string) func(*node) { return func(n *node) { n.write(name, content) } }
	lose := func(n *node) { n.Expect(os.Remove("config.yaml")).To(Succeed()) }
	variable := func(n *node) { n.t.Setenv("KUBELET_EXTRA_ARGS", "--no-such-flag") }
	start := (*node).startKubelet
	park := func(n *node) { n.Expect(os.Rename("manifests", "parked")).To(Succeed()) }
	unpark := func(n *node) { n.Expect(os.Rename("parked", "manifests")).To(Succeed()) }
	type steps []func(*node)
	for name, c := range map[string]struct {
		steps steps
		want  []string
	}{
		"another staticPodPath": {steps{write("config.yaml", "staticPodPath: /srv"), start}, []string{changed + "config.yaml"}},
		"a new file":            {steps{write("default", "KUBELET_EXTRA_ARGS=--no-such-flag"), start}, []string{changed + "default"}},
		"a drop-in":             {steps{variable, start}, []string{changed + "KUBELET_EXTRA_ARGS"}},
		"a lost file":           {steps{lose, start}, []string{missing + "config.yaml"}},
		"a blank new file":      {steps{write("default", "\n"), start}, nil},
		"the same file":         {steps{lose, write("config.yaml", kubeletConfig), start}, nil},
		"the same file, late":   {steps{lose, park, start, write("config.yaml", kubeletConfig), unpark}, nil},
		"another file, late":    {steps{lose, park, start, write("config.yaml", "{}"), unpark}, []string{changed + "config.yaml"}},
	} {
		t.Run(name, func(t *testing.T) {
			n := newNode(t, true)
			n.stopKubelet()
			for _, step := range c.steps {
				step(n)
			}
			n.Eventually(n.state).Should(HaveField("Starts", 1))
			n.Settle(t.Context())

			var got []string
			changes, _ := n.History.Since(0)
			for _, change := range changes {
				if e := change.Event; e != nil && (e.Kind == harness.KubeletSettingChanged || e.Kind == harness.KubeletSettingMissing) {
					got = append(got, string(e.Kind)+" "+e.Text)
				}
			}
			n.Expect(got).To(Equal(c.want))
		})
	}
}

func TestGivenSettingsOutlastAReboot(t *testing.T) {
	g := NewWithT(t)
	t.Chdir(t.TempDir())
	g.Expect(os.WriteFile("config.yaml", []byte(kubeletConfig), 0o600)).To(Succeed())
	first, err := kubelet.GivenSettings(settingsFiles, "lib/given", true)
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(os.Rename("config.yaml", "default")).To(Succeed())
	g.Expect(kubelet.GivenSettings(settingsFiles, "lib/given", false)).To(Equal(first))
}
