package outfile

import (
	"archive/zip"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"testing"
)

func TestOutputsOfEveryReleaseAreOwn(t *testing.T) {
	isOutput := regexp.MustCompile(`\.(csv|prom|xml)$|(^|/)(rehearsal|search|sweep|status|plan)[^/]*\.(json|md|html)$|^(drills?|gameday)\.(md|html)$`)
	sources := []fs.FS{os.DirFS("../../../../reports/render/testdata")}
	archives, _ := filepath.Glob("../../testdata/released/*-results.zip")
	for _, name := range archives {
		archive, err := zip.OpenReader(name)
		if err != nil {
			t.Fatal(err)
		}
		defer archive.Close()
		sources = append(sources, archive)
	}

	seen := map[string]bool{}
	for _, source := range sources {
		err := fs.WalkDir(source, ".", func(name string, _ fs.DirEntry, err error) error {
			if err != nil || !isOutput.MatchString(name) {
				return err
			}
			seen[filepath.Ext(name)] = true
			text, err := fs.ReadFile(source, name)
			if !IsOwn(text) {
				t.Errorf("%s is not recognized: %.200s", name, text)
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	if len(seen) != 6 {
		t.Errorf("got the formats %v, want all six", seen)
	}
}

func TestIsOwn(t *testing.T) {
	for text, want := range map[string]bool{
		"## HELD: data-lost\n\nIt was down.\n\nIn system containers, etcd 3.7.3, seed 4 · 2 CPUs\n":   true,
		"## BROKE: data-lost\n\nNo result.\n\nOn container, seed 4\n":                                 true,
		"## VIOLATED: a.db\n\nA check failed.\n\nOn process, etcd unknown, 1 member\n":                true,
		"## HELD: quorum-lost\n\nIt was down.\n\nprocess runtime · etcd 3.7.3 · seed 11 · 8 CPUs\n":   true,
		"## Policy nightly: VIOLATED\n\n- **runs**: 29 of 30 drills, 5 runs each of 6 points\n":       true,
		"## 0 fire drills: no drill was run\n":                                                        true,
		"## PASSED: data-lost\n\nIt was down.\n\nOn container, etcd 3.7.3, seed 4\n":                  true,
		"## 2 fire drills: 2 missing\n":                                                               true,
		"## FAILED: our review\n\nOn Monday, etcd was down.\n":                                        false,
		"## HELD: our review\n\nOn Monday, etcd was down.\n":                                          false,
		"## 3 fire drills: what we have learned\n":                                                    false,
		"# Notes on firedrill\n\n## HELD: data-lost\n\nOn container, etcd 3.7.3, seed 4\n":            false,
		`{"schema": 1, "tool": "firedrill", "verdict": "held"}`:                                       false,
		`{"firedrill_version": "v1"}`:                                                                 false,
		"policy,interval,owner\nnightly,24h,firedrill\n":                                              false,
		"<!DOCTYPE html>\n<title>firedrill</title>\n":                                                 false,
		"<?xml version=\"1.0\"?>\n<testsuites>\n<testsuite name=\"api\"><testcase name=\"firedrill\"": false,
		"# HELP backup_age_seconds Age.\n# HELP firedrill_status_ready\n":                             false,
		"\n": false,
	} {
		if got := IsOwn([]byte(text)); got != want {
			t.Errorf("%q: got %v, want %v", text, got, want)
		}
	}
}
