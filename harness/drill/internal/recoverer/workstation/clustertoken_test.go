package workstation

import (
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness/internal/password"
)

func TestASecretBesideAClusterTokenIsMasked(t *testing.T) {
	variable := func(name, value string) string { return name + valueSeparator + "0" + valueSeparator + value }
	const command = `restore --initial-cluster-token "$API_TOKEN_NEW" "$API_TOKEN"`
	s := secrets{passwords: new(password.Masker)}
	s.cutValues(strings.Join([]string{command, variable("API_TOKEN_NEW", "New-Cluster7"), variable("API_TOKEN", "Marble-Gate"), ""}, valueEnd))
	if got, want := s.passwords.Known("New-Cluster7 Marble-Gate"), "New-Cluster7 ***"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
