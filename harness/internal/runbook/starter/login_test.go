package starter

import (
	"testing"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

func TestSSHGetsOnlyTheTypedLogin(t *testing.T) {
	for want, login := range map[string]layout.Login{
		"":                        {},
		"-p 22":                   {Port: 22},
		"-l ann.lee@corp.example": {User: "ann.lee@corp.example"},
		"-l alice -p 2201":        {User: "alice", Port: 2201},
	} {
		m := member{Login: login}
		if got := m.sshOptions(); got != want {
			t.Errorf("got %q for %+v, want %q", got, login, want)
		}
	}
}
