package diagnosis

import "testing"

func TestAContainersPathIsNamedOnTheHost(t *testing.T) {
	const command = `docker run -v "/srv/deep:/out/kv" --volume=/srv/out:/out/:rw -v state:/state etcd`
	for dir, onHost := range map[string]string{"/out/kv": " (the host's /srv/deep)", "/out/kv2": " (the host's /srv/out/kv2)", "/state": ""} {
		if got, want := describeContainerPath(command, dir), dir+" in a container"+onHost; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
