package rehearse

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"
)

func TestLastLineOfVerifyHasNoDataUnlessTheUserAsks(t *testing.T) {
	program := filepath.Join(t.TempDir(), "verify.sh")
	if err := os.WriteFile(program, []byte("#!/bin/sh\necho \"the tenant is absent: $value\"\n"), 0o700); err != nil {
		t.Fatal(err)
	}

	for _, c := range []struct {
		show          bool
		printed, want string
	}{
		{false, "hunter2\nthe tenant is absent\n", `^the tenant is absent$`},
		{false, "the tenant is absent: hunter2\n", `^the tenant is absent: \[withheld-\w+\] \(.*--show-output.*\)$`},
		{true, "the tenant is absent: hunter2\n", `^the tenant is absent: hunter2$`},
	} {
		r := &rehearsal{o: Options{Verify: program, ShowOutput: c.show}}
		if got := r.quoteLastLine(c.printed); !regexp.MustCompile(c.want).MatchString(got) {
			t.Errorf("got %q for %q with ShowOutput %t, want a match of %s", got, c.printed, c.show, c.want)
		}
	}
}
