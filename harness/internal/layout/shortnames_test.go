package layout

import "testing"

func TestAHostIsReachedUnderAnyDomain(t *testing.T) {
	c := Cluster{Members: []Member{
		{Host: "m1", Hostname: "db-1", Aliases: []string{"etcd.a.example", "10.a.example"}},
		{Host: "m2", Hostname: "db-2.b.example", Aliases: []string{"etcd.b.example"}},
	}}
	for name, want := range map[string]string{
		"db-1.corp.example": "m1", "DB-1.lan.": "m1", "db-2": "m2", "db-2.lan": "m2", "etcd.b.example": "m2",
		"etcd.c.example": "", "db-10.lan": "", "www.db-1.lan": "", "m1.lan": "", "10.0.0.1": "", "db-1.lan,db-2.lan": "", "": "",
	} {
		if got := c.HostReachedBy(name); got != want {
			t.Errorf("%q: got %q, want %q", name, got, want)
		}
	}
}
