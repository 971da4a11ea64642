package workstation

import "testing"

func TestKubernetesIsRecognizedByItsPorts(t *testing.T) {
	for address, want := range map[string]bool{"db-1:6443": true, "[::1]:10248": true, "db-1:8008": false, "db-1:16443": false} {
		if got := isKubernetesAddress(address); got != want {
			t.Errorf("%s: got %v, want %v", address, got, want)
		}
	}
}
