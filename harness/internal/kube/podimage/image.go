package podimage

import (
	"archive/tar"
	"bytes"
	"errors"
	"io"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/host/imagearchive"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
)

// nodeUsr is the path of the node's /usr in a container.
const nodeUsr = "/.node/usr"

// Mounts has the node's files that the links lead to, by their paths in a container.
var Mounts = map[string]string{nodeUsr: "/usr", realhost.EtcdDir: realhost.EtcdDir, realhost.Program: realhost.Program}

// Pause is the name of the image that holds a Pod's namespaces.
const Pause = "registry.k8s.io/pause:3.10"

// Image is a stub image for a Kubernetes node, or for a host with Docker.
type Image struct {
	name    string
	links   map[string]string // maps each symlink's path to its target
	command []string
	hasShim bool
}

// Empty returns an image without programs.
func Empty(name string) Image {
	return Image{name: name, links: map[string]string{"lib": nodeUsr + "/lib", "lib64": nodeUsr + "/lib64", "usr/lib": nodeUsr + "/lib"}}
}

// OfPause returns an image whose program only waits.
func OfPause(name string) Image {
	i := Empty(name)
	i.links["pause"] = nodeUsr + "/bin/sleep"
	i.command = []string{"/pause", "infinity"}
	return i
}

// OfComponent returns the image of a program of the control plane.
func OfComponent(name, program string) Image {
	i := Empty(name)
	i.links["usr/local/bin/"+program] = path.Join(path.Dir(nodeUsr), realhost.ControlPlaneDir, program)
	return i
}

// OfEtcd returns an image with the drill's etcd, and the other programs that the real image of this name has.
func OfEtcd(name string) Image {
	i := Empty(name)
	for _, program := range []string{"etcd", "etcdctl", "etcdutl"} {
		i.links["usr/local/bin/"+program] = realhost.EtcdDir + "/" + program
	}
	i.command = []string{"/usr/local/bin/etcd"}
	switch ContentsOfPulled(name) {
	case ShellAndCopy:
		i.links["bin/sh"] = nodeUsr + "/bin/bash"
		i.links["bin/cp"] = nodeUsr + "/bin/cp"
	case UnknownPrograms:
		i.links["bin"] = nodeUsr + "/bin"
		i.links["usr/bin"] = nodeUsr + "/bin"
	case OnlyEtcd:
	}
	return i
}

const etcdPath = "usr/local/bin/etcd"

// OfEtcdInDocker is OfEtcd with an etcd that reports its start to the agent. It is loaded under the name loadedAs, with
// a default tag, because `docker load` needs one.
func OfEtcdInDocker(name, loadedAs string) Image {
	i := OfEtcd(name)
	i.name = loadedAs
	if !strings.Contains(path.Base(loadedAs), ":") {
		i.name += ":latest"
	}
	i.hasShim = true
	delete(i.links, etcdPath)
	return i
}

// Archive returns images in the format of `docker save`, which `ctr images import` reads.
func Archive(images []Image) ([]byte, error) {
	var described []imagearchive.Image
	for _, i := range images {
		image, err := imagearchive.New(i.name, map[string]any{"Cmd": i.command, "Env": []string{"PATH=/usr/local/bin:/usr/bin:/bin"}}, i.writeLayer)
		if err != nil {
			return nil, err
		}
		described = append(described, image)
	}
	var archive bytes.Buffer
	err := imagearchive.Write(&archive, described...)
	return archive.Bytes(), err
}

func (i Image) writeLayer(w io.Writer) error {
	out := tar.NewWriter(w)
	errs := []error{out.WriteHeader(&tar.Header{Typeflag: tar.TypeDir, Name: "tmp/", Mode: 0o1777})}
	for _, dir := range []string{"bin", "usr", "usr/local", "usr/local/bin"} { // if Docker created these implicitly, only root could enter them
		if i.links[dir] == "" {
			errs = append(errs, out.WriteHeader(&tar.Header{Typeflag: tar.TypeDir, Name: dir + "/", Mode: 0o755}))
		}
	}
	for _, name := range slices.Sorted(maps.Keys(i.links)) {
		errs = append(errs, out.WriteHeader(&tar.Header{Typeflag: tar.TypeSymlink, Name: name, Linkname: i.links[name], Mode: 0o777}))
	}
	if i.hasShim {
		const script = "#!" + realhost.Program + " agent etcd\n"
		errs = append(errs, out.WriteHeader(&tar.Header{Name: etcdPath, Mode: 0o755, Size: int64(len(script))}))
		_, err := io.WriteString(out, script)
		errs = append(errs, err)
	}
	return errors.Join(append(errs, out.Close())...)
}
