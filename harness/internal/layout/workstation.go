package layout

import (
	"path"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/system/userdir"
)

// Workstation describes what is added to firedrill's workstation image.
type Workstation struct {
	Files       []File
	Dirs        []string
	BuildDir    string // the directory of the user's Dockerfile for the workstation, or ""
	Collections bool   // install the Ansible collections of Debian's ansible package
}

// workstationDir has the workstation's files in a cluster's directory.
const workstationDir = "workstation"

// takeWorkstation moves the workstation's files to c, and returns the others. dir is the cluster's directory.
func (c *Cluster) takeWorkstation(dir string, files []File) (others []File) {
	c.Workstation.Dirs = c.dirsIn(workstationDir)
	for _, f := range files {
		below, ok := strings.CutPrefix(f.From, workstationDir+"/")
		switch name := usrMerged("/" + below); {
		case !ok:
			others = append(others, f)
		case below == "Dockerfile":
			c.Workstation.BuildDir = path.Join(dir, workstationDir)
		case hostsOwn.MatchString(name):
			c.LeftOut = append(c.LeftOut, userdir.Omitted{Name: f.From, Reason: "the drill's workstation has its own"})
		default:
			f.Path = name
			c.Workstation.Files = append(c.Workstation.Files, f)
		}
	}
	return others
}
