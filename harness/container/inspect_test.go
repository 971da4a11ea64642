//go:build linux

package container

import (
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

func TestTheProgramListMatchesTheDockerfile(t *testing.T) {
	common, err := dockerfiles.ReadFile("dockerfiles/common.sh")
	if err != nil {
		t.Fatal(err)
	}
	ofServers := regexp.MustCompile(`server_packages="(.*)"`).FindStringSubmatch(string(common))[1]
	dockerfile, err := dockerfiles.ReadFile("dockerfiles/host.Dockerfile")
	if err != nil {
		t.Fatal(err)
	}
	packages := regexp.MustCompile(`ARG PACKAGES="(.*)"`).FindStringSubmatch(string(dockerfile))[1] + " " + ofServers
	if !strings.Contains(hostPrograms, "\n# "+packages+"\n") {
		t.Errorf("host.programs is not for the packages %s: run fixtures/debian/programs.sh", packages)
	}
}

func TestTheImagesHaveEveryUtility(t *testing.T) {
	_, programs, _ := strings.Cut(hostPrograms, "\n\n")
	for _, utility := range layout.Utilities() {
		for _, file := range layout.UtilityPaths(utility) {
			if utility != layout.TimeZones && !slices.Contains(strings.Fields(programs), path.Base(file)) {
				t.Errorf("the hosts lack %s: add its package to common.sh", file)
			}
		}
	}
}
