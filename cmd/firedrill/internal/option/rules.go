package option

import (
	"slices"

	"github.com/etcd-firedrill/firedrill/harness/drill"
)

// Rule says that some options need another one, or exclude others. Each term is the name of an option, as in "twice", or a
// name and a value, as in "victim each".
type Rule struct {
	Terms    []string // the rule applies to each of them
	Needs    string
	Excludes []string
	If       string // the rule applies only with this term
	Unless   string // the rule does not apply with this term

	Reason string // follows "because"
	Hint   string // "": to add the needed option, or to leave one out

	// Only limits the rule to these commands; 0: it binds every command that takes both options.
	Only Commands
	// Ignores is the strongest source whose value is not refused, and has no effect instead. So a default for some drills
	// does not stop the others.
	Ignores Source
}

// AddCluster is the hint for something that works only on real hosts.
const AddCluster = "add --cluster systemd, --cluster kubeadm or --cluster DIR"

// Rules returns all rules that need neither the scenario nor the cluster's files.
func Rules() []Rule {
	rules := commandRules()
	for _, r := range drill.OptionRules() { // package drill enforces these, because Go programs need them too
		rule := Rule{Terms: []string{r.Option}, Needs: r.Needs, Excludes: r.Excludes, Reason: r.Reason}
		if r.Option == "twice" {
			rule.Only = Run // a plan has a cluster, and runs its complications once
		}
		rules = append(rules, rule)
	}
	return rules
}

// commandRules returns the rules that Check enforces, in their order.
func commandRules() []Rule {
	return slices.Concat(drillRules(), runbookRules(), hostRules(), kubernetesRules(), invitationRules())
}

func drillRules() []Rule {
	const ownSeries = "it plans its own series of drills after a first one has held"
	return []Rule{
		{
			Terms: []string{"interrupt every-step"}, Excludes: []string{"repeat", "shard", "keep", "victim each", "twice", "complication"},
			Reason: ownSeries, Hint: "name one step, or run the command once with each option",
		},
		{
			Terms: []string{"complication all"}, Excludes: []string{"repeat", "shard", "keep", "victim each", "twice", "interrupt"}, Only: Run,
			Reason: ownSeries, Hint: "name one complication, or run the command once with each option",
		},
		{
			Terms: With(Message), Excludes: []string{"dry-run"},
			Reason: "it acts on a running game day",
		},
		{
			Terms: []string{"sizes"}, Excludes: []string{"preload-from"}, Ignores: Variable,
			Reason: "your snapshot has its own size",
		},
		{
			Terms: []string{"s3-endpoint"}, Needs: "store", Only: Run,
			Reason: "it names the server of an S3 store", Hint: "add --store s3://BUCKET/PREFIX",
		},
		{
			Terms: With(OfSearch), Excludes: []string{"replay"}, Ignores: Variable,
			Reason: "it is for a search", Hint: "edit the schedule instead; --repeat runs it several times",
		},
		{
			Terms: []string{"repeat"}, Needs: "replay", Ignores: Variable,
			Reason: "a search runs each schedule once", Hint: "--for sets the length of a search",
		},
		{
			Terms: []string{"resume"}, Excludes: []string{"out"}, Only: Policy,
			Reason: "each of them names the sweep's directory",
		},
	}
}

func runbookRules() []Rule {
	return []Rule{
		{
			Terms: With(OfRunbook), Needs: "cluster", Only: Run,
			Reason: "it is for real hosts", Hint: AddCluster,
		},
		{
			Terms: append(With(OfRunbook|Expectation), "allow-unsafe-runbook"), Needs: "runbook", Only: Run,
			Reason: "it is for your own runbook", Hint: "add --runbook FILE",
		},
		{
			Terms: []string{"skip-step"}, Excludes: []string{"runbook"},
			Reason: "it is for the documented procedure",
		},
	}
}

func hostRules() []Rule {
	const namesEtcd = "each of them names the etcd of the hosts"
	return []Rule{
		{
			Terms: []string{"base-image"}, Needs: "cluster", Only: drilling, Ignores: Variable,
			Reason: "it is for real hosts", Hint: AddCluster,
		},
		{
			Terms: []string{"cluster"}, Excludes: []string{"runtime process", "runtime kubernetes"},
			Reason: "real hosts are containers", Hint: "leave out --runtime",
		},
		{
			Terms: []string{"etcd-mirror"}, Needs: "etcd-version", Ignores: Variable,
			Reason: "no etcd is downloaded without a version",
		},
		{Terms: []string{"etcd-version", "image"}, Excludes: []string{"etcd-bin"}, Reason: namesEtcd},
		{Terms: []string{"etcd-version"}, Excludes: []string{"image"}, Unless: "runtime kubernetes", Reason: namesEtcd},
		{
			Terms: []string{"image"}, Excludes: []string{"runtime process"},
			Reason: "an image needs containers", Hint: "--etcd-bin gives the process runtime other binaries",
		},
		{
			Terms: []string{"etcd-bin"}, Excludes: []string{"runtime kubernetes"},
			Reason: "hosts that are pods run the etcd in firedrill",
		},
		{
			Terms: []string{"etcd-bin"}, Excludes: []string{"runtime container"}, Unless: "cluster",
			Reason: "it is for processes and real hosts", Hint: "--image gives the container runtime another etcd",
		},
		{
			Terms: []string{"etcd-bin"}, Excludes: []string{"procedures"}, If: "runbook",
			Reason: "it would reach the runbook's hosts, but not the procedures' containers", Hint: "use --etcd-version or --image, or make two sweeps",
		},
		{
			Terms: With(OfPods), Needs: "runtime kubernetes", Ignores: File,
			Reason: "it is for hosts that are pods",
		},
	}
}

func invitationRules() []Rule {
	return []Rule{
		{
			Terms: []string{"invite"}, Needs: "cluster",
			Reason: "only real hosts keep the players away from your machine", Hint: AddCluster,
		},
		{
			Terms: []string{"invite"}, Needs: "ssh-listen",
			Reason: "firedrill opens a port for players only where you say", Hint: "add an address that the players can reach, such as --ssh-listen 0.0.0.0:2222",
		},
		{
			Terms: []string{"ssh-listen"}, Needs: "invite", Ignores: Variable,
			Reason: "only invited players can log in", Hint: "add --invite NAME.pub for each player",
		},
	}
}

func kubernetesRules() []Rule {
	return []Rule{
		{
			Terms: []string{"kubernetes-mirror", "crictl-mirror"}, Needs: "kubernetes-version", Ignores: Variable,
			Reason: "no Kubernetes is downloaded without a version",
		},
		{
			Terms: []string{"kubernetes-version", "kubernetes-bin", "kube-controller-manager-arg"}, Needs: "kubernetes", Ignores: Variable,
			Reason: "no control plane runs without that option",
		},
		{
			Terms: []string{"kubernetes-version"}, Excludes: []string{"kubernetes-bin"},
			Reason: "each of them names the binaries of Kubernetes",
		},
	}
}
