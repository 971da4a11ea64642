package podimage

import (
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// Contents says which programs an image has besides etcd's.
type Contents int

// The contents of etcd's images.
const (
	UnknownPrograms Contents = iota // the host's programs are used instead
	OnlyEtcd
	ShellAndCopy // bash as /bin/sh, and a cp for one file
)

// imageName matches Kubernetes' etcd images, such as etcd:3.5.21-0, and the etcd project's, such as etcd:v3.5.21. The registry
// may be any mirror. The capture group is the tag.
var imageName = lazyregexp.New(`^etcd(?::(3\.\d+\.\d+-\d+|v3\.\d+\.\d+)(?:-amd64|-arm64)?)?(?:@.*)?$`)

// ContentsOf returns the contents of an image. An image without a tag is treated as Kubernetes' image for the running etcd
// version.
//
// The etcd project's image has had no shell since 3.5.7 (etcd-io/etcd#15173). Kubernetes' image has had only sh and cp since
// May 2020 (cluster/images/etcd/Dockerfile, kubernetes/kubernetes#91171), and is the same as the etcd project's after 3.5.21
// (scality/metalk8s#4770).
func ContentsOf(image string, runningVersion func() string) Contents {
	found := imageName.FindStringSubmatch(path.Base(image))
	if found == nil || strings.Contains(image, "bitnami") {
		return UnknownPrograms
	}
	tag := found[1]
	ofKubernetes := !strings.HasPrefix(tag, "v")
	if tag == "" {
		tag = runningVersion()
	}
	since := func(version ...int) bool { return slices.Compare(versionIn(tag), version) >= 0 }
	switch {
	case since(3, 5, 22), !ofKubernetes && since(3, 5, 7):
		return OnlyEtcd
	case ofKubernetes && since(3, 4, 9):
		return ShellAndCopy
	}
	return UnknownPrograms
}

// ContentsOfPulled is like ContentsOf for a freshly pulled image, where a missing tag means the latest version.
func ContentsOfPulled(image string) Contents {
	return ContentsOf(image, func() string { return "3.6.0" })
}

var number = lazyregexp.New(`\d+`)

// versionIn returns the first three numbers of a text.
func versionIn(text string) (version []int) {
	for _, digits := range number.FindAllString(text, 3) {
		n, _ := strconv.Atoi(digits) // Atoi returns the maximum on overflow
		version = append(version, n)
	}
	return version
}
