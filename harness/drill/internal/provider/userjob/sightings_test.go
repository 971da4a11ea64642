package userjob

import "testing"

func TestASightingOmitsThePathOfAWebhook(t *testing.T) {
	for args, want := range map[string]string{
		"-s https://hook/sesame/start -m 5": "-s https://hook -m 5",
		"-T a.db http://store:80?k=sesame":  "-T a.db http://store:80",
		"https://user:a/b@hook/sesame":      "https://user:a/b@hook", // masking needs the whole login
		"https://etcd:2379/health":          "https://etcd:2379/health",
	} {
		if got := withoutURLPaths("curl", args); got != want {
			t.Errorf("%s: got %q, want %q", args, got, want)
		}
	}
}
