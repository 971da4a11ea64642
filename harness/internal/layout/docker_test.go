package layout

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestSamplesWithDockerAreRead(t *testing.T) {
	for name, want := range map[string]struct {
		container     Container
		unit, dataDir string
	}{
		samples + "docker-unit": {Container{Name: "kv", Source: "/etc/systemd/system/etcd.service"}, "etcd.service", "/var/lib/kv/live"},
		samples + "compose-hosts": {Container{
			Name: "kv", Source: "/opt/kv/docker-compose.yml", Start: "cd /opt/kv && docker compose up -d", ComposeCommand: "cd /opt/kv && docker compose",
			Create:  "cd /opt/kv && docker compose up --no-start etcd",
			Compose: &ComposeService{"kv", "etcd"}, Volumes: []string{"kv_data"},
		}, "", DockerVolumes + "/kv_data/_data"},
		"docker": {Container{
			Name: "etcd", Source: "/opt/etcd/docker-compose.yml", Start: "cd /opt/etcd && docker compose up -d", ComposeCommand: "cd /opt/etcd && docker compose",
			Create: "cd /opt/etcd && docker compose up --no-start etcd", Compose: &ComposeService{"etcd", "etcd"},
		}, "", "/var/lib/etcd"},
	} {
		c := load(t, name, 3)
		m := c.Members[2]
		want.container.Images = []string{m.Image}
		if diff := cmp.Diff(&want.container, m.Container) + cmp.Diff(&Dockerd{EtcdImages: []string{m.Image}}, c.Dockerd); diff != "" {
			t.Errorf("%s: %s", name, diff)
		}
		if c.Supervisor != Docker || m.Unit != want.unit || m.DataDir != want.dataDir || m.Program != "" {
			t.Errorf("%s: got %s, the unit %q, the program %q and %s, want docker, %q, none and %s", name, c.Supervisor, m.Unit, m.Program, m.DataDir, want.unit, want.dataDir)
		}
	}
}

func TestSeveralMembersOnOneHostAreRefusedByName(t *testing.T) {
	const want = "docker-compose.yml:20: app-1 runs 3 members (ash, elm, oak)"
	if _, err := Load(installed+"compose-one", 0, nil); err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want %q", err, want)
	}
}

// compose returns the archive of a node whose service kv has these lines, from line 4 on.
func compose(lines ...string) string {
	return "-- n1/srv/My.App/compose.yaml --\nservices:\n  kv:\n    restart: always\n    " + strings.Join(lines, "\n    ") + "\n"
}

// script returns the archive of a node whose docker-start has these lines, from line 2 on.
func script(lines string) string {
	return "-- cluster.yaml --\ndocker-start: /opt/run\n-- n1/opt/run --\n#!/bin/bash\n" + lines + "\n"
}

const (
	soundService = "image: etcd:v3.6.5\n    network_mode: host\n    working_dir: /d\n    volumes: [./data:/d]"
	soundFlags   = " --net=host --restart always -v=/srv:/d -w /d "
)

func TestEachWayToStartAContainerIsRead(t *testing.T) {
	t.Setenv("OF_THIS_MACHINE", "wrong")
	const inProject = "/srv/My.App/data/a.etcd root myapp-kv-1 "
	for name, c := range map[string]struct{ files, want string }{
		"a wrapper with etcd's name": {
			unit("ExecStart=/usr/local/bin/etcd\nExecStop=/usr/bin/docker stop e1") + "-- n1/etc/e --\n# Its name\nETCD_NAME=a\n" +
				"-- n1/usr/bin/docker --\n#!/bin/sh\n" + // as on a drill's host
				"-- n1/usr/local/bin/etcd --\n#!/bin/bash\n/usr/bin/docker run --env-file=/etc/e --name=e1" + soundFlags + `etcd:v3.6.5 /usr/local/bin/etcd "$@"`,
			"/srv/a.etcd root e1 etcd.service",
		},
		"a unit that only attaches": {
			unit("ExecStartPre=-docker create --name %p -u 7:8" + soundFlags + "--entrypoint etcd our/kv:3.6.5 --name a\nExecStart=docker start -a %p"),
			"/srv/a.etcd 7 etcd etcd.service",
		},
		"a script that asks first": {
			script("set -e\ndocker ps -a | grep -q kv && exit\ndocker run --rm etcd etcd --version\nexport ETCD_NAME=a\n" +
				"docker start kv || sudo -E docker run -de ETCD_NAME --name kv" + soundFlags + "--mount src=v,dst=/d/a.etcd etcd:v3.6.5"),
			DockerVolumes + "/v/_data root kv ",
		},
		"Compose in one of two units": {
			compose(soundService, "command: etcd --name $N") + "-- n1/etc/systemd/system/a.service --\n-- n1/etc/systemd/system/kv.service --\n" +
				"[Service]\nType=oneshot\nEnvironment=N=a\nExecStart=docker compose pull\nExecStart=docker compose -p p -f /srv/My.App/compose.yaml up\n",
			"/srv/My.App/data/a.etcd root p-kv-1 kv.service",
		},
		"an override": {
			compose(soundService, "environment: [ETCD_NAME=b]") + "-- n1/srv/My.App/compose.override.yml --\n" +
				"services: {kv: {environment: {ETCD_NAME: a}, volumes: [{type: volume, source: v, target: /d}]}}\nvolumes: {v: {external: true}}",
			DockerVolumes + "/v/_data/a.etcd root myapp-kv-1 ",
		},
		"env_file":             {compose(soundService, "env_file: [e, {path: none, required: false}]") + "-- n1/srv/My.App/e --\nN='a' # Its name\nETCD_NAME=\"${N}\"", inProject},
		"defaults":             {compose(soundService, "command: etcd --name ${OF_THIS_MACHINE-${E:-a}}${E:+b}") + "-- n1/srv/My.App/.env --\nE=", inProject},
		"sh -c":                {compose(soundService, "hostname: a", "entrypoint: sh -c 'exec etcd --name $$(hostname)'"), inProject},
		"a mounted entrypoint": {compose(soundService, "entrypoint: /d/run.sh") + "-- n1/srv/My.App/data/run.sh --\n#!/bin/sh\netcd --name a", inProject},
		"extends, beside other services": {
			compose("extends: base", "profiles: !reset []", "command: [etcd, --name=a]") + "  base:\n    profiles: [never]\n    " + soundService +
				"\n  proxy: {image: etcd, command: etcd grpc-proxy start}\n  ui: {image: etcdkeeper}",
			inProject,
		},
	} {
		t.Run(name, func(t *testing.T) {
			cluster := loadArchive(t, c.files)
			m := cluster.Members[0]
			if got := fmt.Sprintf("%s %s %s %s", m.DataDir, m.User, m.Container.RunningName(), m.Unit); got != c.want || cluster.EtcdVersion != "3.6.5" {
				t.Errorf("got %q and the version %q, want %q and 3.6.5", got, cluster.EtcdVersion, c.want)
			}
			if _, pod, err := ContainerFiles("c/n1", "n1", m.Unit, m.Container); err != nil || len(pod.Mounts) == 0 {
				t.Errorf("on a running host: got %+v and %v, want a container with mounts", pod, err)
			}
		})
	}
}

func TestErrorsOfContainersNameFileAndLine(t *testing.T) {
	bridged := strings.Replace(soundService, ": host", ": bridge", 1)
	const advertises = "command: etcd --advertise-client-urls http://n1:12379"
	for want, files := range map[string]string{
		"compose.yaml:8: data-dir is /data, which is not in a named volume":              compose(soundService, "command: etcd --data-dir /data"),
		"compose.yaml:2: no client outside the container can reach etcd":                 compose(bridged, advertises, "ports: ['12378-12379:2378-2379']"),
		"compose.yaml:2: c/n1/srv/My.App/data/run.sh is missing":                         compose(soundService, "entrypoint: /d/run.sh"),
		"compose.yaml:8: c/n1/srv/My.App/e is missing":                                   compose(soundService, "env_file: e"),
		"compose.yaml:4: the variable TAG is required":                                   compose("image: etcd:${TAG:?}"),
		"compose.yaml:5: the volume v is not declared":                                   compose("image: etcd", "volumes: [v:/d]"),
		"compose.yaml:5: the services extend each other":                                 compose("image: etcd", "extends: kv"),
		"compose.yaml:8: Docker in a drill does not support logging":                     compose(soundService, "logging: {driver: gelf}"),
		"compose.yaml: line 5":                                                           compose("image: etcd", "image: etcd"),
		"run:2: Docker in a drill does not support --pull":                               script("docker run -d --pull always" + soundFlags + "etcd"),
		"compose.yaml:2: etcd's data is under ~":                                         compose(strings.Replace(soundService, "./", "~/", 1)),
		"daemon.json:1: etcd's named volume is under /srv":                               script("docker run -d"+soundFlags+"-v v:/d etcd") + "-- n1/etc/docker/daemon.json --\n" + `{"data-root": "/srv"}`,
		"etcd.service:2: podman runs etcd":                                               unit("ExecStart=podman run" + soundFlags + "etcd"),
		"run:2: etcd's container runs in the foreground":                                 script("docker run" + soundFlags + "etcd"),
		"run:2: n1 runs 2 members (a, b)":                                                script("for n in a b; do docker run -d --name $n etcd; done"),
		"cluster.yaml:1: docker-start does not appear to create an etcd container on n1": script("docker run -d redis"),
	} {
		t.Chdir(t.TempDir())
		write(t, files)
		if _, err := Load("c", 0, nil); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestOtherPlatformsAreRefusedWithAnAlternative(t *testing.T) {
	for name, files := range map[string]string{
		"K3s":           "-- n1/etc/systemd/system/k3s.service --\n[Service]\nExecStart=/usr/local/bin/k3s server",
		"RKE2":          "-- n1/etc/rancher/rke2/config.yaml --",
		"Talos":         "-- cp.yaml --\nversion: v1alpha1\nmachine: {}\ncluster: {}",
		"a StatefulSet": "-- kv.yaml --\nkind: StatefulSet\nmetadata: {name: etcd}",
	} {
		t.Chdir(t.TempDir())
		write(t, files)
		if _, err := Load("c", 0, nil); err == nil || !strings.Contains(err.Error(), "belongs to "+name) || !strings.Contains(err.Error(), "firedrill rehearse") {
			t.Errorf("got %v, want a refusal of %s that names rehearse", err, name)
		}
	}
}

func TestHostsGetTheImagesOfOtherUnitsAndNoCopyOfDocker(t *testing.T) {
	c := loadArchive(t, compose(soundService)+"networks: {a: {external: true}, b: {}}\n"+
		"-- n1/etc/systemd/system/docker.service --\n[Service]\nRestart=always\nExecStart=dockerd\n"+
		"-- n1/etc/systemd/system/app.service --\n[Service]\nRestart=always\nExecStart=docker run app:1\n")
	m := c.Members[0]
	const want = "[app:1] [a] [{app.service docker [] []}] 2"
	if got := fmt.Sprint(c.Dockerd.Images, m.Container.Networks, m.Services, len(m.Files)); got != want {
		t.Errorf("got the images, networks, services and files %s, want %s", got, want)
	}
}

func TestComposeGetsOnlyItsOwnVariablesAndEtcdsDependencies(t *testing.T) {
	c := loadArchive(t, unit("Environment=N=a SECRET=b\nWorkingDirectory=/srv/My.App\nExecStart=docker-compose up kv")+
		compose(soundService, "command: etcd --name ${N}", "depends_on: [init]")+"  init: {image: tool}\n  app: {image: app}").Members[0].Container
	const want = "cd /srv/My.App && N=a docker compose up --no-start kv init [etcd:v3.6.5 tool]"
	if got := fmt.Sprint(c.Create, " ", c.Images); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
