package reports

import (
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/words"
	"github.com/etcd-firedrill/firedrill/reports/internal/diagnosis"
)

// Lack is something that the runbook asked for at one place, and that the drill's machines do not have.
type Lack struct {
	Kind   harness.LackKind `json:"kind"`
	Name   string           `json:"name"`
	Hosts  []string         `json:"hosts,omitempty"` // the user's names; none: the workstation
	Place  string           `json:"place,omitempty"` // in the runbook, as in "restore.sh:12"
	File   string           `json:"file,omitempty"`  // the path of that place's file
	Line   int              `json:"line,omitempty"`
	Fatal  bool             `json:"fatal,omitempty"`   // the runbook failed or hung because of it, or WentOn is set
	WentOn bool             `json:"went_on,omitempty"` // the runbook went on without it, may have needed it, and did not hold
	Text   string           `json:"text"`              // a sentence with the name and the hosts, without the place
	Remedy string           `json:"remedy"`            // how to add it
}

// lacksOf returns the lacks of a drill, the fatal ones first. Hosts share an entry. The workstation has its own, because
// its remedy differs.
func lacksOf(r Report, runbook harness.RunbookFile) []Lack {
	var all, fatal, tolerated []Lack
	for _, seen := range r.Runbook.Lacks {
		at := slices.IndexFunc(all, func(l Lack) bool {
			return l.Kind == seen.Kind && l.Name == seen.Name && l.Place == seen.Place && (len(l.Hosts) == 0) == (seen.Host == "")
		})
		if at < 0 {
			at = len(all)
			all = append(all, Lack{Kind: seen.Kind, Name: seen.Name, Place: seen.Place})
		}
		if seen.Host != "" {
			all[at].Hosts = append(all[at].Hosts, r.WithHostNames(seen.Host))
		}
		if seen.Fatal && !all[at].Fatal && r.Verdict != harness.Held {
			all[at].Fatal = true
			all[at].WentOn = seen.WentOn
		}
	}
	for _, l := range all {
		slices.Sort(l.Hosts)
		l.Text = l.text()
		l.Remedy = l.remedy()
		l.File, l.Line = diagnosis.FileAndLine(runbook, l.Place)
		if l.Fatal {
			fatal = append(fatal, l)
		} else {
			tolerated = append(tolerated, l)
		}
	}
	return append(fatal, tolerated...)
}

func (l Lack) text() string {
	where := "the workstation"
	if len(l.Hosts) > 0 {
		where = words.And(l.Hosts)
	}
	switch l.Kind {
	case harness.LacksPythonModule:
		return fmt.Sprintf("The drill has no Python module %s on %s.", l.Name, where)
	case harness.LacksAnsibleModule:
		return fmt.Sprintf("The drill's Ansible has no %s.", l.Name)
	case harness.LacksObject:
		return fmt.Sprintf("The drill's Kubernetes has no %s.", l.Name)
	case harness.LacksNetwork:
		return fmt.Sprintf("The drill has no way from %s to %s.", where, l.Name)
	case harness.LacksPrivilege:
		return fmt.Sprintf("The drill cannot run %s on %s, because its machines are containers.", l.Name, where)
	case harness.LacksLogin:
		return "The runbook enabled authentication. The drill's cluster began without it, and its clients have no login."
	case harness.LacksPassword:
		return "etcd refused the runbook's login. It knows only the users and passwords of cluster.yaml."
	case harness.LacksSSHPort:
		return fmt.Sprintf("The drill's hosts have no sshd on port %s.", l.Name)
	case harness.LacksManifestPart:
		return fmt.Sprintf("The kubelet on %s is an imitation, which ignores %s.", where, l.Name)
	case harness.LacksAnswer:
		return fmt.Sprintf("The drill had no answer for `%s`.", l.Name)
	case harness.LacksVariable:
		return fmt.Sprintf("The drill gave the runbook no variable %s.", l.Name)
	default:
		return fmt.Sprintf("The drill has no %s %s on %s.", l.Kind, l.Name, where)
	}
}

// Programs that would fail without Kubernetes, even if they were installed.
var (
	onRealNodes    = []string{"kubectl", "kubeadm", "kubelet", "ctr"}
	needKubernetes = []string{"helm", "oc", "kube-apiserver"}
)

var (
	s3Clients = []string{"aws", "s3cmd", "rclone"}
	namesS3   = lazyregexp.New(`(?i)\b(s3|minio)\b`)
)

// editors need a person at a terminal.
var editors = []string{"vi", "nano", "systemctl edit"}

// hostPrograms are on every host, and not on the workstation.
var hostPrograms = []string{"systemctl", "journalctl", "iptables", "nft"}

func (l Lack) remedy() string {
	if len(l.Hosts) == 0 && slices.Contains(hostPrograms, l.Name) {
		return "Only the hosts have it: use ssh, or give --on HOST or --on each."
	}
	image := "workstation/Dockerfile of your --cluster directory, or in a --base-image"
	if len(l.Hosts) > 0 && l.Kind != harness.LacksAnsibleModule {
		image = "a Dockerfile in your --cluster directory, or in a --base-image"
	}
	skip := "let the runbook go on without this step"
	if strings.Contains(l.Place, ".md:") || strings.Contains(l.Place, ".mdx:") {
		skip = "put <!-- firedrill: skip --> before this block"
	}
	switch l.Kind {
	case harness.LacksAnsibleModule:
		return "If the name is right, install its collection in " + image + "."
	case harness.LacksObject:
		return "If your cluster has it, " + skip + "."
	case harness.LacksImage:
		if strings.Contains(l.Name, "etcd:") {
			return "The hosts cannot pull, and the drill's etcd stands in only for an image of its own minor version. Pull the image before the drill."
		}
		return "The hosts cannot pull. They get each image that the runbook names from your engine: bring it there by docker pull, or name a Dockerfile for it under `images` in cluster.yaml."
	case harness.LacksContainer:
		if strings.HasSuffix(l.Name, "_1") {
			return "The drill has Compose 2, which writes - for _ in names. If your nodes have Compose 1, add COMPOSE_COMPATIBILITY=true to the project's .env in your --cluster directory."
		}
		return "If your nodes have it, create it by a unit or by `docker-start` in cluster.yaml, or " + skip + ". Pods do not run in the drill's Docker."
	case harness.LacksUnit:
		return "If your nodes have this unit, copy its file into your --cluster directory, or list it below `units` in cluster.yaml."
	case harness.LacksNetwork:
		if namesS3.MatchString(l.Name) {
			return "If it is yours, list it below `s3` in cluster.yaml, which has buckets, region, endpoints and profiles."
		}
		return "If it is one of your nodes, give it as a host or an alias in cluster.yaml. Otherwise " + skip + ", or put its files in " + image + "."
	case harness.LacksPrivilege:
		return "Either " + skip + ", or put a script of that name in " + image + "."
	case harness.LacksFile:
		const inOtherDirectory = "Name the runbook's working directory with --workdir. If it finds files relative to its own path, put it at that path in your --cluster directory."
		if l.Name == "compose.yaml" {
			return inOtherDirectory
		}
		if !strings.HasPrefix(l.Name, "/") && len(l.Hosts) > 0 {
			return inOtherDirectory + " If the file is part of its project, see --project-root; --dry-run shows what is copied."
		}
		if !strings.HasPrefix(l.Name, "/") {
			return "Put it into the runbook's directory, or name a directory above with --project-root. A private key is left out, and has a stand-in only if it is for ssh, or a TLS key in PEM with its certificate or with the name of a key on the hosts. --dry-run shows what is copied."
		}
		return "If your machine has it, add it in " + image + "."
	case harness.LacksLogin:
		return "If your cluster has authentication, write `auth: password` or `auth: certificate` in cluster.yaml. Otherwise this step locks your clients out."
	case harness.LacksPassword:
		return "Make a password up, give it to the runbook, and write it in cluster.yaml: `passwords: {root: made-up}`."
	case harness.LacksSSHPort:
		return "If your nodes do, write `ssh-port: " + l.Name + "` in cluster.yaml."
	case harness.LacksManifestPart:
		return "Run the drill with --cluster and --kubernetes. kubeadm's hosts are real nodes then, with a real kubelet."
	case harness.LacksVariable:
		return "Give it with --env " + l.Name + "=VALUE. If it is meant to be unset, give it an empty value."
	case harness.LacksAnswer:
		if slices.Contains(editors, l.Name) {
			return "Make the change by a command. On a page, <!-- firedrill: line=N run: sed -i … --> before the block replaces its line N."
		}
		return "Give the answer with --input."
	default:
		if slices.Contains(onRealNodes, l.Name) && (len(l.Hosts) > 0 || l.Name == "kubectl") {
			return "With --kubernetes, kubeadm's hosts are real nodes, which have it. Otherwise " + skip + ", or put a stand-in in " + image + "."
		}
		if l.Name == "docker" || l.Name == "docker-compose" {
			return "Only the hosts get Docker, if etcd runs in it or if the runbook creates a container there. See --on and --cluster docker, or " + skip + "."
		}
		if slices.Contains(s3Clients, l.Name) {
			return "The machines get it if cluster.yaml names a bucket, as in `backup: s3://BUCKET/KEY`. Otherwise install it in " + image + "."
		}
		if slices.Contains(needKubernetes, l.Name) {
			return "It needs the API server of --kubernetes. Either " + skip + ", or put it or a stand-in in " + image + "."
		}
		return "If your machine has it, install it in " + image + ". Otherwise correct the runbook."
	}
}
