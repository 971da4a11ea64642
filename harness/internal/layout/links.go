package layout

import (
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/system/userdir"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wholefile"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// addOmittedSettings adds cluster.yaml to the files if it is a link that leads out of the directory. That is safe, because no host
// gets this file. It returns an error if cluster.yaml is omitted for another reason.
func (c *Cluster) addOmittedSettings(files []File) ([]File, error) {
	at := slices.IndexFunc(c.LeftOut, func(o userdir.Omitted) bool { return isSettingsFile(o.Name) })
	if at < 0 || slices.ContainsFunc(files, func(f File) bool { return f.From == settingsFile }) {
		return files, nil
	}
	omitted := c.LeftOut[at]
	name := path.Join(c.Name, omitted.Name)
	if info, err := os.Stat(name); err != nil || !info.Mode().IsRegular() || !omitted.IsLink() {
		return nil, hint.Add(fmt.Errorf("cannot use %s: %s", name, omitted.Reason), "use a readable file without a private key, or a symlink to such a file")
	}
	content, err := wholefile.Read(name)
	if err != nil {
		return nil, err
	}
	c.LeftOut = slices.Delete(c.LeftOut, at, at+1)
	return slices.Insert(files, 0, File{From: omitted.Name, Content: content}), nil
}

// describeLinks returns a warning if the machines lack a file because its link is not followed, and else "".
func (c *Cluster) describeLinks(files []File, given settings) string {
	links := slices.DeleteFunc(slices.Clone(c.LeftOut), func(o userdir.Omitted) bool { return !o.IsLink() })
	files = slices.Clone(files)
	for _, link := range links { // a node's directory may be a link, or have only links
		files = append(files, File{From: link.Name + "/"})
		entries, _ := os.ReadDir(filepath.Join(c.Name, link.Name)) // empty for a symlink to a file
		for _, entry := range entries {
			files = append(files, File{From: path.Join(link.Name, entry.Name()) + "/"})
		}
	}
	used := append(nodeDirs(files, given), shared, workstationDir, "Dockerfile")
	links = slices.DeleteFunc(links, func(o userdir.Omitted) bool {
		dir, below, _ := strings.Cut(o.Name, "/")
		target, _ := os.Readlink(filepath.Join(c.Name, o.Name))
		return !slices.Contains(used, dir) || isNeedlessLink("/"+below, target)
	})
	if len(links) == 0 {
		return ""
	}
	text := fmt.Sprintf("%s is not copied, because it is %s", path.Join(c.Name, links[0].Name), links[0].Reason)
	if len(links) > 1 {
		var others []string
		for _, link := range links[1:] {
			others = append(others, link.Name)
		}
		text += "; also not copied: " + words.Few(others, 5, len(others))
	}
	return text + ". Replace each symlink with a copy of its target, for example with `cp -rL`"
}

var (
	// keyOrCertificate matches the usual paths of keys and certificates. Only the path can be checked, because a symlink's
	// target is not read.
	keyOrCertificate = lazyregexp.New(`\.(pem|crt|cer|key)$|^/etc/ssl/certs/`)
	// inUnitDir matches the paths at which systemctl makes aliases, and masks units.
	inUnitDir = lazyregexp.New(`/systemd/system/[^/]+$`)
)

// isNeedlessLink reports whether omitting a symlink is harmless, because the host has its own file at that path or the target
// would not be copied anyway.
func isNeedlessLink(name, target string) bool {
	switch {
	case hostsOwn.MatchString(name), hostsOwn.MatchString(name + "/"), enablement.MatchString(name), nodeUnit.MatchString(name), nodeProgram.MatchString(name):
		return true
	case keyOrCertificate.MatchString(name), userdir.HoldsCredentials(name):
		return true
	case usrMerged(name+"/x") == path.Join("/", target, "x") && name != path.Join("/", target): // as /lib, which links to usr/lib
		return true
	case inUnitDir.MatchString(name):
		isAlias := path.Base(target) != path.Base(name)
		return target == os.DevNull || (isAlias && path.IsAbs(target) && inUnitDir.MatchString(target))
	}
	return path.IsAbs(target) && etcdTool.MatchString(name) && strings.HasSuffix(path.Dir(name), "bin")
}
