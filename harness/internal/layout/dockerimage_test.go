package layout

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout/dockerconfig"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/etcdconfig"
)

// fakeEngine has the image "tool", and the image of a vendor whose entrypoint chooses the data directory.
type fakeEngine struct{ built []string }

func (*fakeEngine) Find(name string, _ ImageDirs) (string, error) {
	if name == "bitnami/etcd:3.5" || name == "tool" {
		return name, nil
	}
	return "", nil
}

func (e *fakeEngine) Build(name string, section dockerconfig.Build, files []File) (string, error) {
	e.built = append(e.built, fmt.Sprintf("%s %v %s", name, section, files[0].Path))
	return "built", nil
}

func (*fakeEngine) Describe(ref string) (*ImageConfig, error) {
	return &ImageConfig{Ref: ref, Entrypoint: []string{"/entrypoint.sh"}, Command: []string{"/run.sh"}, EtcdVersion: "3.5.21"}, nil
}

func (*fakeEngine) Probe(*ImageConfig, dockerconfig.Container, []File) (*Launch, error) {
	return &Launch{Settings: []string{"ETCD_DATA_DIR=/vendor/data", "ETCD_LISTEN_CLIENT_URLS=http://0.0.0.0:2379"}, User: "1001:0"}, nil
}

func loadWith(t *testing.T, engine Engine, files string) (*Cluster, error) {
	t.Helper()
	t.Chdir(t.TempDir())
	write(t, files)
	return Variant{Engine: engine}.Load("c", 0, nil)
}

func TestAnImageGivesEtcdItsSettings(t *testing.T) {
	const volume = "volumes: [/srv/store:/vendor]"
	engine := new(fakeEngine)
	for _, files := range []string{
		compose("image: bitnami/etcd:3.5", volume),
		compose("build: {context: img, target: b, args: {V: 1}}", "container_name: etcd1", volume) + "-- n1/srv/My.App/img/Dockerfile --\n",
	} {
		if c, err := loadWith(t, nil, files); err != nil || !c.Members[0].Container.Provisional {
			t.Errorf("without an engine: got the error %v, want provisional settings", err)
		}
		c, err := loadWith(t, engine, files)
		if err != nil {
			t.Fatal(err)
		}
		m := c.Members[0]
		const want = "/srv/store/data 1001 3.5.21 []"
		if got := fmt.Sprintf("%s %s %s %v", m.DataDir, m.User, c.EtcdVersion, c.Dockerd.EtcdImages); got != want {
			t.Errorf("got the data, user, version and stand-ins %s, want %s", got, want)
		}
		if _, pod, err := ContainerFiles("c/n1", "n1", "", m.Container); err != nil || !slices.Contains(pod.Env, "ETCD_DATA_DIR=/vendor/data") {
			t.Errorf("on a running host: got %+v and %v, want the entrypoint's data directory", pod, err)
		}
	}
	if want := "myapp-kv {/srv/My.App/img Dockerfile b [V=1]} Dockerfile"; !slices.Equal(engine.built, []string{want}) {
		t.Errorf("got the builds %q, want %q", engine.built, want)
	}
}

func TestALaunchFollowsChangedVariables(t *testing.T) {
	l := Launch{Given: []string{"ETCD_A=1", "ETCD_B=1", "ETCD_C=1"}, Settings: []string{"ETCD_A=changed", "ETCD_B=1", "ETCD_C=1"}}
	config, err := etcdconfig.Read(l.With([]string{"ETCD_A=1", "ETCD_B=2"}))
	if want := []string{"a=changed", "b=2"}; err != nil || !slices.Equal(config.Flags(), want) {
		t.Errorf("got %v and %v, want %v", config, err, want)
	}
}

// withVolume returns the archive of a service that has its data in this volume, and further lines.
func withVolume(volume string, lines ...string) string {
	const command = "command: etcd --data-dir /d --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://kv:2379"
	return compose(append([]string{"image: etcd", command, "volumes: [" + volume + "]"}, lines...)...)
}

const dotEnv = "-- n1/srv/My.App/.env --\n"

func TestOrdinaryProjectsAreAccepted(t *testing.T) {
	for name, c := range map[string]struct{ files, want string }{
		"a colon in .env":      {withVolume(`"${DATA:-/srv/default}:/d"`) + dotEnv + "DATA: /srv/real", "data /srv/real,"},
		"a value of two lines": {withVolume(`"$DATA:/d"`) + dotEnv + "DATA=/srv/real\nTEXT=\"a \\\"\nDATA=/srv/b\"", "data /srv/real,"},
		"the project's name":   {withVolume(`"/srv/${COMPOSE_PROJECT_NAME}:/d"`) + "name: shop", "warnings [], data /srv/shop,"},
		"an unset variable":    {withVolume(`"${BASE}/etcd:/d"`), "unset variable BASE c/n1/srv/My.App/compose.yaml:6"},
		"no restart policy":    {withVolume("/srv:/d", "deploy: {restart_policy: {condition: none}}"), "neither a restart policy nor a unit starts kv"},
		"a published port":     {withVolume("/srv:/d", "ports: ['2379:2379']"), "URL http://kv:2379 by http://kv:2379,"},
		"a port on loopback":   {withVolume("/srv:/d", "ports: ['127.0.0.1:2379:2379']"), "URL http://kv:2379 by http://n1:29379,"},
		"no published port":    {withVolume("/srv:/d"), "URL http://kv:2379 by http://n1:29379,"},
		"a missing image": {
			withVolume("/srv:/d") + "  ui: {image: tool, depends_on: [app]}\n  app: {image: missing}\n  log: {image: tool}\n",
			"docker compose up -d kv log.",
		},
	} {
		cluster, err := loadWith(t, new(fakeEngine), c.files)
		if err != nil {
			t.Errorf("%s: got %v, want no error", name, err)
			continue
		}
		m := cluster.Members[0]
		got := fmt.Sprintf("warnings %v, data %s, URL %s by %s, start %s.", cluster.DockerWarnings, m.DataDir, m.ClientURL, m.DialURL(), m.Container.PartialStart)
		if !strings.Contains(got, c.want) {
			t.Errorf("%s: got %s, want %q in it", name, got, c.want)
		}
	}
}

func TestARefusalNamesEachObstacleOfAProject(t *testing.T) {
	doubling := func(times int) string { return dotEnv + "A=x\n" + strings.Repeat("A=$A${A}\n", times) }
	for files, wanted := range map[string][]string{
		compose("image: bitnami/etcd:3.4", "logging: {driver: gelf}"):          {"your container engine lacks the image bitnami/etcd:3.4", "does not support logging"},
		compose("build: .", "container_name: etcd"):                            {"/srv/My.App/Dockerfile is not among the node's files"},
		withVolume("/srv:/d", "depends_on: [a]") + "  a: {image: b}":           {"without the service a, but your container engine lacks the image b"},
		compose("image: etcd"):                                                 {"is not in a named volume"},
		withVolume("~/d:/d", "logging: {driver: gelf}", "pull_policy: always"): {"does not support logging", "does not support pull_policy", "under ~"},
		withVolume("/srv:/d") + doubling(40):                                   {".env:", "expands to more than 1 MiB"},
		withVolume("/srv:/d") + doubling(19) + strings.Repeat("B=$A\n", 99):    {".env:", "expand to more than 16 MiB"},

		withVolume("{type: volume, source: v, target: /d, volume: {subpath: etcd}}") + "volumes: {v: {}}":      {"do not support: subpath"},
		compose(soundService, "command: etcd --config-file /c", "configs: [c]") + "configs: {c: {content: a}}": {"do not support: content"},
	} {
		_, err := loadWith(t, new(fakeEngine), files)
		for _, want := range wanted {
			if err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("got %v, want %q", err, want)
			}
		}
	}
}

func TestAStandInHasTheMinorVersionOfItsTag(t *testing.T) {
	cluster := Cluster{EtcdVersion: "3.5.21", Members: []Member{{Image: "etcd@sha256:aa"}}}
	for _, c := range []struct {
		image          string
		isChosen, want bool
	}{
		{"etcd", false, true},
		{"etcd:v3.7.0@sha256:bb", false, true},
		{"etcd@sha256:aa", false, false},
		{"etcd@sha256:aa", true, true},
		{"etcd@sha256:bb", true, false},
		{"etcd:v3.7.0", false, true},
		{"etcd:3.6", false, false},
		{"etcd:v3.5.21", false, false},
		{"etcd:v3.5.21", true, true},
		{"etcd:v3.6.0", true, false},
	} {
		if got := cluster.CanStandIn(c.image, "3.7.3", c.isChosen); got != c.want {
			t.Errorf("%s, chosen %t: got %t, want %t", c.image, c.isChosen, got, c.want)
		}
	}
}

func TestAPresentImageKeepsItsBuildContext(t *testing.T) {
	c, err := loadWith(t, new(fakeEngine), compose("image: bitnami/etcd:3.5", "build: img", "volumes: [/srv/store:/vendor]"))
	if err != nil {
		t.Fatal(err)
	}
	if got, want := c.Members[0].BuildContexts, "/srv/My.App/img"; !slices.Contains(got, want) {
		t.Errorf("got the contexts %q, want %s", got, want)
	}
}

func TestEditedFlagsAreReadBehindAnEntrypoint(t *testing.T) {
	const flags = "--data-dir /vendor/data"
	c, err := loadWith(t, new(fakeEngine), compose("image: bitnami/etcd:3.5", "command: etcd "+flags, "volumes: [/srv/store:/vendor]"))
	if err != nil {
		t.Fatal(err)
	}
	const file = "c/n1/srv/My.App/compose.yaml"
	original, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}

	for edited, want := range map[string]string{
		"--data-dir /vendor/new":       "ETCD_DATA_DIR=/vendor/new",
		flags + " --force-new-cluster": "ETCD_FORCE_NEW_CLUSTER=true",
	} {
		if err := os.WriteFile(file, []byte(strings.Replace(string(original), flags, edited, 1)), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, pod, err := ContainerFiles("c/n1", "n1", "", c.Members[0].Container); err != nil || !slices.Contains(pod.Env, want) {
			t.Errorf("%s: got %+v and %v, want %s", edited, pod, err, want)
		}
	}
}

func TestTheOptionsOfAWrapperAreNotEtcdsFlags(t *testing.T) {
	got := WithFlags(nil, strings.Fields("wait-for --timeout=5 db -- etcd --name a"))
	if want := []string{"ETCD_NAME=a"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestOnlyAnEntrypointGetsTheMountAboveTheData(t *testing.T) {
	for line, want := range map[string]string{
		"user: '1001'": "/srv/store",
		"entrypoint: etcd --data-dir /vendor/data --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://kv:2379": "",
	} {
		c, err := loadWith(t, new(fakeEngine), compose("image: bitnami/etcd:3.5", line, "volumes: [/srv/store:/vendor]"))
		if err != nil {
			t.Fatal(err)
		}
		if got := c.Members[0].Container.DataMount; got != want {
			t.Errorf("%s: got %q, want %q", line, got, want)
		}
	}
}

func TestSkippedStepsOfDockerStartAreNamed(t *testing.T) {
	const up = "cd /srv/My.App && docker compose up -d"
	for _, c := range []struct {
		image, start string
		want         bool
	}{
		{"missing", up, false},
		{"missing", "mkdir /srv/logs; " + up, true},
		{"missing", up + " && touch ready", true},
		{"tool", up + " && touch ready", false},
	} {
		cluster, err := loadWith(t, new(fakeEngine), withVolume("/srv:/d")+"  app: {image: "+c.image+"}\n-- cluster.yaml --\ndocker-start: "+c.start)
		if err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprint(cluster.DockerWarnings); strings.Contains(got, "skips the remaining steps") != c.want {
			t.Errorf("%s with the image %s: got %s, want a warning of skipped steps: %t", c.start, c.image, got, c.want)
		}
	}
}
