package observe

import (
	"slices"
	"testing"
)

func TestAuthTellsWhetherItIsEnabled(t *testing.T) {
	cluster, targets := startCluster(t, 1)
	if auth, err := Auth(t.Context(), targets[0]); err != nil || len(auth) > 0 {
		t.Errorf("without authentication: %q, %v", auth, err)
	}
	enableAuth(t, dial(t, cluster))
	targets[0].As = Login{Name: "root", Password: "all"}
	if auth, err := Auth(t.Context(), targets[0]); err != nil || !slices.Contains(auth, "auth=true") || !slices.Contains(auth, "user:app=app") {
		t.Errorf("with authentication: %q, %v", auth, err)
	} else if want := `role:app=readwrite:"/app/".."/app0"`; !slices.Contains(auth, want) {
		t.Errorf("got %q, want the permission %s", auth, want)
	}
}
