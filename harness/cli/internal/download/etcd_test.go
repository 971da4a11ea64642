package download

import (
	"fmt"
	"strings"
	"testing"
)

func TestEtcdWithoutChecksumsIsRefused(t *testing.T) {
	for release, want := range map[Etcd]string{
		{Version: "3.4.0"}:      "have no SHA256SUMS",
		{Version: "3.4.0-rc.4"}: "have no SHA256SUMS",
		{Version: "3.4.1"}:      "<nil>",
		{Version: "3.4.0", Mirror: "https://mirror.example.org"}: "<nil>",
	} {
		if got := fmt.Sprint(release.Validate()); !strings.Contains(got, want) {
			t.Errorf("%+v: got %s, want %s", release, got, want)
		}
	}
}
