package runsdir

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"testing"
)

func TestGitIgnoresOnlyDirectoriesOfEvidence(t *testing.T) {
	for name, c := range map[string]struct {
		existing []string // files
		dir      string
		want     []string // the directories that get a .gitignore
	}{
		"the default":                 {dir: Default, want: []string{Default}},
		"a sweep in the default":      {dir: Default + "/20260101-120000-policy-nightly", want: []string{Default}},
		"another new directory":       {dir: "build/drills/", want: []string{"build/drills"}},
		"runs of an earlier version":  {existing: []string{Default + "/20260101-120000-data-lost-1a2b3c4d/report.json", Default + "/latest"}, dir: Default, want: []string{Default}},
		"the working directory":       {existing: []string{"restore.sh"}, dir: "."},
		"an empty working directory":  {dir: "."},
		"a directory of the user":     {existing: []string{"docs/README.md"}, dir: "docs"},
		"the default with user files": {existing: []string{Default + "/notes.md"}, dir: Default},
		"a sweep beside user files":   {existing: []string{Default + "/notes.md"}, dir: Default + "/sweep", want: []string{Default + "/sweep"}},
		"the user's own .gitignore":   {existing: []string{Default + "/.gitignore"}, dir: Default},
	} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			for _, file := range c.existing {
				if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o700), os.WriteFile(file, []byte("mine"), 0o600)); err != nil {
					t.Fatal(err)
				}
			}

			if err := Make(c.dir); err != nil {
				t.Fatal(err)
			}

			var got []string
			err := filepath.WalkDir(".", func(path string, _ fs.DirEntry, err error) error {
				if text, _ := os.ReadFile(path); filepath.Base(path) == ".gitignore" && string(text) == ignoreAll {
					got = append(got, filepath.Dir(path))
				}
				return err
			})
			if err != nil || !slices.Equal(got, c.want) {
				t.Errorf("got a .gitignore in %q and the error %v, want one in %q", got, err, c.want)
			}
		})
	}
}
