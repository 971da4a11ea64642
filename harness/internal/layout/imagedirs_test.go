package layout

import (
	"testing"

	. "github.com/onsi/gomega"
)

const imageFiles = "\n-- images/etc/Dockerfile --\nFROM scratch\n-- images/old/Dockerfile --\nFROM scratch\n"

func TestImageWithoutATagStandsForEveryTag(t *testing.T) {
	g := NewWithT(t)
	c, err := loadWithJob(t, `images: {"r.example:5000/tools": ./images/etc/, "r.example:5000/tools:1": images/old}`+imageFiles)
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(c.Hosts()).To(HaveLen(2), "images is no node")
	for suffix, want := range map[string]string{"": "c/images/etc", ":2": "c/images/etc", ":1": "c/images/old", ":1@sha256:0": "c/images/old", "2": ""} {
		g.Expect(c.ImageDirs.Of("r.example:5000/tools"+suffix)).To(Equal(want), suffix)
	}
}

func TestImageNeedsADockerfileBelowImages(t *testing.T) {
	for _, dir := range []string{"images/none", "../images/old", "/etc", "n1"} {
		_, err := loadWithJob(t, "images:\n  tools: "+dir+imageFiles+"-- n1/Dockerfile --\n")
		NewWithT(t).Expect(err).To(MatchError(HavePrefix(`c/cluster.yaml:3: "` + dir + `" is not a directory under images/ with a Dockerfile`)))
	}
}

func TestImageMayNameItsDockerfile(t *testing.T) {
	c, err := loadWithJob(t, "images: {tools: images/old/Dockerfile}"+imageFiles)
	NewWithT(t).Expect(err).NotTo(HaveOccurred())
	NewWithT(t).Expect(c.ImageDirs.Of("tools")).To(Equal("c/images/old"))
}
