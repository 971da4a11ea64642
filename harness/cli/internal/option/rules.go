package option

import "slices"

// Rule says that some options need another one, or exclude others. Each term is the name of an option, as in "twice", or a
// name and a value, as in "victim each".
type Rule struct {
	Terms    []string // the rule applies to each of them
	Needs    string
	Excludes []string
	If       string // the rule applies only with this term
	Unless   string // the rule does not apply with this term

	Reason string // follows "because"
	Hint   string // if empty, the hint is to add or remove an option

	// Only limits the rule to these commands. If it is 0, the rule applies to every command that accepts both options.
	Only Commands
	// Ignores is the highest-precedence source from which a conflicting value is ignored instead of rejected. This lets users
	// set a default for some drills without breaking the others.
	Ignores Source
}

// AddCluster is the hint for a feature that requires system containers.
const AddCluster = "add --cluster systemd, --cluster kubeadm or --cluster DIR"

// Rules returns the rules that Check enforces, in their order.
func Rules() []Rule {
	return slices.Concat(drillRules(), runbookRules(), hostRules(), kubernetesRules(), invitationRules())
}

func drillRules() []Rule {
	return []Rule{
		{
			Terms: []string{"interrupt every-step"}, Excludes: []string{"repeat", "shard", "keep", "victim each", "twice", "complication"},
			Reason: "every-step already runs one drill per interruption, after an uninterrupted drill has passed",
			Hint:   "interrupt a single step, as in --interrupt 7, or use the two flags in separate commands",
		},
		{
			Terms: []string{"complication all"}, Excludes: []string{"repeat", "shard", "keep", "victim each", "twice", "interrupt"}, Only: Run,
			Reason: "\"all\" already runs one drill per complication, after a drill without complications has passed",
			Hint:   "specify a single complication, or use the two flags in separate commands",
		},
		{
			Terms: []string{"pending"}, Excludes: []string{"shard"},
			Reason: "each shard would find other drills pending",
		},
		{
			Terms: []string{"pending"}, Excludes: []string{"victim", "replacement"},
			Reason: "it chooses among the plan's own drills",
		},
		{
			Terms: With(Message), Excludes: []string{"dry-run"},
			Reason: "it acts on a running game day",
		},
		{
			Terms: []string{"sizes"}, Excludes: []string{"preload-from"}, Ignores: Variable,
			Reason: "the snapshot determines the database size",
		},
		{
			Terms: []string{"s3-endpoint"}, Needs: "store", Only: Run,
			Reason: "it sets the server of an S3 store", Hint: "add --store s3://BUCKET/PREFIX",
		},
		{
			Terms: With(OfSearch), Excludes: []string{"replay"}, Ignores: Variable,
			Reason: "it applies only to a search", Hint: "edit the schedule instead; --repeat runs it several times",
		},
		{
			Terms: []string{"repeat"}, Needs: "replay", Ignores: Variable,
			Reason: "a search runs each schedule once", Hint: "--for sets the length of a search",
		},
		{
			Terms: []string{"resume"}, Excludes: []string{"out"}, Only: Policy,
			Reason: "both options set the sweep's directory",
		},
	}
}

func runbookRules() []Rule {
	return []Rule{
		{
			Terms: With(OfRunbook), Needs: "cluster", Only: Run,
			Reason: "it applies only to system containers", Hint: AddCluster,
		},
		{
			Terms: append(With(OfRunbook|Expectation), "allow-unsafe-runbook"), Needs: "runbook", Only: Run,
			Reason: "it applies only to your own runbook", Hint: "add --runbook FILE",
		},
		{
			Terms: []string{"skip-step"}, Excludes: []string{"runbook"},
			Reason: "it applies only to the documented procedure",
		},
	}
}

func hostRules() []Rule {
	const namesEtcd = "both options select which etcd the hosts run"
	return []Rule{
		{
			Terms: []string{"base-image"}, Needs: "cluster", Only: drilling, Ignores: Variable,
			Reason: "it applies only to system containers", Hint: AddCluster,
		},
		{
			Terms: []string{"cluster"}, Excludes: []string{"runtime process", "runtime kubernetes"},
			Reason: "it runs the hosts as system containers", Hint: "omit --runtime",
		},
		{
			Terms: []string{"etcd-mirror"}, Needs: "etcd-version", Ignores: Variable,
			Reason: "etcd is downloaded only if a version is specified",
		},
		{Terms: []string{"etcd-version", "image"}, Excludes: []string{"etcd-bin"}, Reason: namesEtcd},
		{Terms: []string{"etcd-version"}, Excludes: []string{"image"}, Unless: "runtime kubernetes", Reason: namesEtcd},
		{
			Terms: []string{"image"}, Excludes: []string{"runtime process"},
			Reason: "an image requires containers", Hint: "use --etcd-bin to select other binaries for the process runtime",
		},
		{
			Terms: []string{"etcd-bin"}, Excludes: []string{"runtime kubernetes"},
			Reason: "pods always run the etcd that is built into firedrill",
		},
		{
			Terms: []string{"etcd-bin"}, Excludes: []string{"runtime container"}, Unless: "cluster",
			Reason: "it applies only to processes and system containers", Hint: "use --image to select another etcd for the container runtime",
		},
		{
			Terms: []string{"etcd-bin"}, Excludes: []string{"procedures"}, If: "runbook",
			Reason: "it would apply to the runbook's hosts, but not to the procedures' containers", Hint: "use --etcd-version or --image, or run two sweeps",
		},
		{
			Terms: With(OfPods), Needs: "runtime kubernetes", Ignores: File,
			Reason: "it applies only to hosts that run as pods",
		},
	}
}

func invitationRules() []Rule {
	return []Rule{
		{
			Terms: []string{"invite"}, Needs: "cluster",
			Reason: "only system containers isolate the players from your machine", Hint: AddCluster,
		},
		{
			Terms: []string{"invite"}, Needs: "ssh-listen",
			Reason: "firedrill does not open a port for players by default", Hint: "add an address that the players can reach, such as --ssh-listen 0.0.0.0:2222",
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
			Reason: "Kubernetes is downloaded only if a version is specified",
		},
		{
			Terms: []string{"kubernetes-version", "kubernetes-bin", "kube-controller-manager-arg"}, Needs: "kubernetes", Ignores: Variable,
			Reason: "no control plane runs without that option",
		},
		{
			Terms: []string{"kubernetes-version"}, Excludes: []string{"kubernetes-bin"},
			Reason: "both options select the Kubernetes binaries",
		},
	}
}
