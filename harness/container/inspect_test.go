//go:build linux

package container

import (
	"errors"
	"regexp"
	"strings"
	"testing"
)

func TestProgramListsMatchTheDockerfiles(t *testing.T) {
	for _, role := range []string{"host", "workstation"} {
		dockerfile, readErr := dockerfiles.ReadFile("dockerfiles/" + role + ".Dockerfile")
		list, listErr := programLists.ReadFile("dockerfiles/" + role + ".programs")
		if err := errors.Join(readErr, listErr); err != nil {
			t.Fatal(err)
		}
		packages := regexp.MustCompile(`ARG PACKAGES="(.*)"`).FindSubmatch(dockerfile)[1]
		if !strings.Contains(string(list), "\n# "+string(packages)+"\n") {
			t.Errorf("%s.programs is not for the packages %s: run fixtures/debian/programs.sh", role, packages)
		}
	}
}
