//go:build linux

package container

import (
	"errors"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

func TestProgramListsMatchTheDockerfiles(t *testing.T) {
	common, err := dockerfiles.ReadFile("dockerfiles/common.sh")
	if err != nil {
		t.Fatal(err)
	}
	ofServers := regexp.MustCompile(`server_packages="(.*)"`).FindStringSubmatch(string(common))[1]
	for _, role := range []string{"host", "workstation"} {
		dockerfile, readErr := dockerfiles.ReadFile("dockerfiles/" + role + ".Dockerfile")
		list, listErr := programLists.ReadFile("dockerfiles/" + role + ".programs")
		if err := errors.Join(readErr, listErr); err != nil {
			t.Fatal(err)
		}
		packages := regexp.MustCompile(`ARG PACKAGES="(.*)"`).FindStringSubmatch(string(dockerfile))[1] + " " + ofServers
		if !strings.Contains(string(list), "\n# "+packages+"\n") {
			t.Errorf("%s.programs is not for the packages %s: run fixtures/debian/programs.sh", role, packages)
		}
	}
}

func TestTheImagesHaveEveryUtility(t *testing.T) {
	list, err := programLists.ReadFile("dockerfiles/host.programs")
	if err != nil {
		t.Fatal(err)
	}
	_, programs, _ := strings.Cut(string(list), "\n\n")
	for _, utility := range layout.Utilities() {
		for _, file := range layout.UtilityPaths(utility) {
			if utility != layout.TimeZones && !slices.Contains(strings.Fields(programs), path.Base(file)) {
				t.Errorf("the hosts lack %s: add its package to common.sh", file)
			}
		}
	}
}
