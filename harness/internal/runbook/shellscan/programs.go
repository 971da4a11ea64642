package shellscan

import (
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// row is an entry of the programs table. It assigns an action to the calls that match it.
type row struct {
	programs    string // space-separated
	subcommands string // comma-separated; "" matches any, and "-" matches none. "user" also matches "user add"
	when        func(args []string) bool
	action      Action
}

const (
	etcdTools = "etcdctl etcdutl"
	dockers   = "docker podman nerdctl docker-compose"
	engines   = dockers + " crictl"
	kubectl   = "kubectl k oc"
	services  = "systemctl service"
	iptables  = "iptables ip6tables iptables-nft iptables-legacy"
	checksums = "md5sum sha1sum sha256sum sha512sum shasum"
)

// programs is the table of programs. The first row that fits a call gives its action.
var programs = []row{
	{"= export local declare typeset readonly let ((", "", nil, Assigns},
	{"read mapfile readarray select", "", nil, Asks},
	{": true break continue shift getopts umask unset for case", "", nil, Controls},
	{"exec", "", isEmpty, Controls},
	{"function", "", nil, Defines},
	{"exit return logout", "", nil, Exits},
	{"cd pushd popd set shopt trap wait alias", "", nil, SetsUp},
	{". source", "", isSettings, SetsUp},
	{"[ [[ test false while until", "", nil, Tests},
	{"which type hash", "", nil, Probes},
	{"command", "", hasFlag("-v -V"), Probes},
	{"echo printf logger", "", nil, Prints},
	{"sleep", "", nil, Sleeps},
	{"tmux", "", startsNoCommand, OpensShell},

	{"grep egrep diff", "", hasFlag("-q --quiet"), Verifies},
	{checksums, "", hasFlag("-c --check"), Verifies},
	{"jq", "", hasFlag("-e --exit-status"), Verifies},
	{"nc", "", hasFlag("-z"), Verifies},
	{"cmp findmnt mountpoint", "", nil, Verifies},
	{"pgrep pidof", "", nil, ShowsState},
	{"awk", "", hasMatch(`^-[if]|system|print.*[>|]`), Other},
	{"sed yq perl", "", hasMatch(`^-\w*i|^--in-?place`), Edits},
	{"sed", "", hasMatch(`^-[a-zA-Z]*f|^--file|\bw `), Other},
	{"sort", "", hasFlag("-o --output"), Writes},
	{"find", "", hasWord("-delete"), Removes},
	{"journalctl", "", hasMatch(`^--(vacuum|rotate|flush)`), Removes},
	{"date hostname", "", setsValue, Other},
	{"ip", "a,addr,address,r,route", isShow, Reads},
	{"awk base64 basename cat clear column cut date df diff dig dirname dmesg du egrep env expr figlet find free getent grep head history " +
		"host hostname htop id iostat journalctl jq less ll ls lsblk lsof man more netstat nproc nslookup numfmt ping printenv ps pwd readlink " +
		"realpath sed seq sort ss stat tail telnet top tr tree uname uniq uptime vmstat wc whoami yq " + checksums, "", nil, Reads},

	{"rm rmdir unlink shred truncate", "", nil, Removes},
	{"aws", "s3 rm", nil, Removes},
	{"mc rclone s3cmd", "del,delete,deletefile,purge,rm", nil, Removes},
	{"mv", "", nil, Moves},
	{"cp scp sftp rsync install ln", "", nil, Copies},
	{"mkdir touch", "", nil, Creates},
	{"> tee dd", "", nil, Writes},
	{"ed vi vim nano sudoedit", "", nil, Edits},
	{"chown chgrp", "", nil, ChangesOwner},
	{"chmod", "", nil, ChangesMode},
	{"tar", "", nil, Archives},
	{"apt apt-get dnf yum pip pip3", "", nil, Installs},
	{"mail mailx msmtp mutt notify-send sendmail", "", nil, Notifies},

	{"curl", "", asksForHealth, TestsHealth},
	{"curl", "", hasMatch(`^-[a-zA-Z]*[dFTX]|^--(data|form|json|request|upload)`), Sends},
	{"curl", "", savesResponse, Downloads},
	{"curl", "", nil, Reads},
	{"wget", "", nil, Downloads},

	{services, "is-active,is-failed,status", nil, ShowsState},
	{"systemctl", "-,cat,is-enabled,is-system-running,list-jobs,list-timers,list-unit-files,list-units,show", nil, Reads},
	{"systemctl", "enable", hasFlag("--now"), Starts},
	{"systemctl", "enable,unmask", nil, Enables},
	{"systemctl", "disable,mask", nil, Disables},
	{"systemctl", "reboot,poweroff,halt", nil, Reboots},
	{"systemctl " + kubectl, "edit", nil, Edits},
	{services + " " + engines, "start", nil, Starts},
	{services + " " + engines, "restart,try-restart,reload-or-restart", nil, Restarts},
	{services + " " + engines + " ctr", "stop,stopp,down,rm,rmp", nil, Stops},
	{"systemctl " + engines + " ctr", "kill,task kill,tasks kill,t kill", nil, Kills},
	{dockers, "up", hasWord("--no-start"), Other},
	{dockers, "up,unpause", nil, Starts},
	{dockers, "run", isDetached, Starts},
	{dockers, "update", setsPolicy, Enables},
	{dockers, "update", hasMatch(`^--restart`), Disables},
	{dockers, "cp", nil, Copies},
	{dockers, "pull,image pull", nil, Downloads},
	{dockers, "volume create,network create", nil, Creates},
	{dockers, "volume rm,volume remove,volume prune", nil, Removes},
	{dockers, "ls,list,top", nil, ShowsState},
	{dockers, "config,diff,history,port,stats,image inspect,image ls,network inspect,network ls,system df,system info,volume inspect,volume ls", nil, Reads},
	{"ctr", "task rm,tasks rm,t rm,container rm,containers rm,c rm", nil, Stops},
	{engines, "ps,pods", nil, ShowsState},
	{engines, "-,images,info,inspect,inspectp,logs,version", nil, Reads},
	{"kill pkill killall", "", nil, Kills},
	{"reboot shutdown poweroff halt", "", nil, Reboots},

	{iptables, "", hasFlag("-A -D -F -I -P --append --delete --flush --insert --policy"), ChangesFirewall},
	{iptables, "", hasFlag("-L -S --list --list-rules"), Reads},
	{"nft", "add,delete,flush,insert", nil, ChangesFirewall},
	{"nft", "list", nil, Reads},

	{"openssl", "verify", nil, Verifies},
	{"openssl", "", hasMatch(`^-check`), Verifies},
	{"openssl", "s_client", nil, Reads},
	{"openssl", "x509", hasWord("-noout"), Reads},
	{"openssl", "ca,ecparam,genpkey,genrsa,req,x509", nil, Certifies},
	{"cfssl", "gencert,genkey,sign", nil, Certifies},

	{kubectl, "get", asksForHealth, TestsHealth},
	{kubectl, "get,cluster-info", nil, Queries},
	{kubectl, "rollout status,wait", nil, Verifies},
	{kubectl, "api-resources,config current-context,config get-clusters,config get-contexts,config get-users,config view,describe,logs,top,version", nil, Reads},
	{kubectl + " helm kube-apiserver", "", entersNoPod, CallsKubernetes},
	{"kubeadm", "alpha certs check-expiration,certs check-expiration,token list,version", nil, Reads},
	{"kubeadm", "certs renew", nil, Certifies},

	{"etcd", "", nil, RunsEtcd},
	{etcdTools, "", hasWord("-h --help"), Reads},
	{etcdTools, "endpoint health,cluster-health", nil, TestsHealth},
	{etcdTools, "alarm list,endpoint hashkv,endpoint status,member list", nil, Queries},
	{etcdTools, "snapshot status", nil, Verifies},
	{etcdTools, "auth status,completion,get,hashkv,help,lease list,lease timetolive,role get,role list,user get,user list,version,watch", nil, Reads},
	{etcdTools, "snapshot restore", nil, RestoresSnapshot},
	{etcdTools, "snapshot save", nil, SavesSnapshot},
	{etcdTools, "member add", nil, AddsMember},
	{etcdTools, "member remove", nil, RemovesMember},
	{etcdTools, "member promote,member update", nil, ChangesMember},
	{etcdTools, "put,txn", nil, PutsKeys},
	{etcdTools, "del", nil, DeletesKeys},
	{etcdTools, "alarm disarm,compact,compaction,defrag,move-leader", nil, Maintains},
	{etcdTools, "auth,role,user", nil, ChangesAuth},

	{"firedrill", "host start", nil, Starts},
	{"firedrill", "host stop,stop-api-servers,stop-controllers", nil, Stops},
	{"firedrill", "host reboot", nil, Reboots},
	{"firedrill", "host cp", nil, Copies},
	{"firedrill", "host certify", nil, Certifies},
}

// modules lists the ansible-core modules that always have the same action. For other modules, see moduleArguments.
var modules = map[Action]string{
	Reads:      "add_host async_status debug fetch find gather_facts getent group_by include_role include_tasks include_vars package_facts ping set_fact set_stats setup slurp stat",
	Verifies:   "assert",
	Exits:      "fail",
	Sleeps:     "pause",
	ShowsState: "service_facts wait_for wait_for_connection",
	Copies:     "copy template",
	Archives:   "unarchive",
	Downloads:  "get_url",
	Edits:      "blockinfile lineinfile replace",
}

// moduleArguments gives the action of a module by the beginning of an argument. The first row that fits counts.
var moduleArguments = []struct {
	modules, argument string
	action            Action
}{
	{serviceModules, "state=started", Starts},
	{serviceModules, "state=restarted", Restarts},
	{serviceModules, "state=stopped", Stops},
	{serviceModules, "enabled=True", Enables},
	{serviceModules, "enabled=False", Disables},
	{"file", "state=absent", Removes},
	{"file", "owner=", ChangesOwner},
	{"file", "mode=", ChangesMode},
}

const serviceModules = "service systemd systemd_service"

// OfModule returns the Call for an Ansible module, such as ansible.builtin.stat. args are NAME=VALUE. Units and files become
// operands of the Call, and all other arguments become flags.
func OfModule(module string, args ...string) Call {
	c := Call{Program: module[strings.LastIndex(module, ".")+1:], Path: module, Line: 1, Text: strings.Join(append([]string{module}, args...), " ")}
	for action, names := range modules {
		if slices.Contains(strings.Fields(names), c.Program) {
			c.Action = action
		}
	}
	for _, row := range moduleArguments {
		fits := slices.ContainsFunc(args, func(arg string) bool { return strings.HasPrefix(arg, row.argument) })
		if fits && c.Action == Other && slices.Contains(strings.Fields(row.modules), c.Program) {
			c.Action = row.action
		}
	}
	for _, arg := range args {
		if name, value, _ := strings.Cut(arg, "="); slices.Contains([]string{"name", "src", "dest", "path"}, name) {
			c.Args = append(c.Args, value)
		} else {
			c.Args = append(c.Args, "--"+arg)
		}
	}
	return c
}

// program is the rows of one program.
type program struct {
	rows []row
	// subcommands contains each subcommand and each of its word prefixes. The value is true if more words may follow.
	subcommands map[string]bool
}

var programsByName = sync.OnceValue(func() map[string]program {
	all := map[string]program{}
	for _, r := range programs {
		for name := range strings.FieldsSeq(r.programs) {
			p := all[name]
			if p.subcommands == nil {
				p.subcommands = map[string]bool{}
			}
			for subcommand := range strings.FieldsFuncSeq(r.subcommands, func(r rune) bool { return r == ',' }) {
				words := strings.Fields(subcommand)
				for n := range len(words) + 1 {
					first := strings.Join(words[:n], " ")
					p.subcommands[first] = p.subcommands[first] || n < len(words)
				}
			}
			p.rows = append(p.rows, r)
			all[name] = p
		}
	}
	return all
})

// Lookup classifies a command line by its first word, without looking through wrappers.
func Lookup(argv []string) Call {
	dir, name := path.Split(argv[0])
	c := Call{Program: name, Path: argv[0], Args: argv[1:]}
	if strings.HasPrefix(name, "kubectl-") { // a usual name of an alias
		name = "kubectl"
	}
	p := programsByName()[name]
	if dir != "" && !strings.HasSuffix(dir, "bin/") && len(p.subcommands) == 0 && name != "etcd" { // ./test is a script
		p = program{}
	}
	if engine, ok := ReadEngineCall(argv); ok {
		c.Subcommand = p.subcommand(append([]string{engine.Verb}, engine.Operands...))
		if engine.Verb == "" && slices.ContainsFunc(c.Args, isComputed) { // as in docker "$@"
			return c
		}
	} else if name == "service" && len(c.Args) > 0 {
		c.Subcommand = p.subcommand(c.Args[1:])
	} else {
		c.Subcommand = p.subcommand(c.Args)
	}
	switch action, known := p.action(c.Subcommand, c.Args); {
	case len(c.Args) == 1 && c.Args[0] == "--version":
		c.Action = Reads
	case action == CallsKubernetes && name != c.Program: // it may be a plugin that does anything
	case len(p.rows) == 0, c.Subcommand == "run" && (!known || action == Starts):
		c.Action = action
		c.readAsEtcdctl()
	case known:
		c.Action = action
	}
	return c
}

// readAsEtcdctl looks for an etcdctl subcommand such as "member list" in the arguments of an unknown program, because runbooks
// often call etcdctl through a function, a variable or `docker run`. If the arguments contain several commands, the call stays
// unknown.
func (c *Call) readAsEtcdctl() {
	if slices.ContainsFunc(c.Args, func(arg string) bool { return strings.ContainsAny(arg, ";&") }) {
		return
	}
	etcdctl := programsByName()["etcdctl"]
	for i, arg := range c.Args {
		if arg != "cluster-health" && (arg == "" || !etcdctl.subcommands[arg]) {
			continue
		}
		subcommand := etcdctl.subcommand(c.Args[i:min(i+2, len(c.Args))])
		if more, known := etcdctl.subcommands[subcommand]; known && !more {
			c.Subcommand = subcommand
			c.Action, _ = etcdctl.action(subcommand, c.Args[i:]) // an earlier -h is a flag of the other program
			return
		}
	}
}

// subcommand returns the subcommand among the arguments. An unknown word is skipped if it may be the value of a flag, or a
// variable with flags, and another word follows.
func (p program) subcommand(args []string) (found string) {
	skipped, afterFlag := "", false
	for _, arg := range args {
		if !p.subcommands[found] {
			break
		}
		longer := strings.TrimPrefix(found+" "+arg, " ")
		switch _, known := p.subcommands[longer]; {
		case strings.HasPrefix(arg, "-"), arg == "":
		case !known && (afterFlag || strings.ContainsAny(arg[:1], "$`"+Unknown)):
			skipped = longer
		default:
			found = longer
			skipped = ""
		}
		afterFlag = strings.HasPrefix(arg, "-") && !strings.Contains(arg, "=")
	}
	if skipped != "" {
		return skipped
	}
	return found
}

func (p program) action(subcommand string, args []string) (_ Action, known bool) {
	for _, r := range p.rows {
		if r.has(subcommand) && (r.when == nil || r.when(args)) {
			return r.action, true
		}
	}
	return Other, false
}

func (r row) has(subcommand string) bool {
	for listed := range strings.SplitSeq(r.subcommands, ",") {
		if listed == "" || (listed == "-" && subcommand == "") || strings.HasPrefix(subcommand+" ", listed+" ") {
			return true
		}
	}
	return false
}

// hasFlag returns a function that reports whether arguments contain one of the flags. Short flags may be combined, as in -sq.
func hasFlag(flags string) func([]string) bool {
	return func(args []string) bool {
		return slices.ContainsFunc(strings.Fields(flags), func(flag string) bool {
			return (isShort(flag) && HasShort(args, rune(flag[1]))) || slices.Contains(args, flag)
		})
	}
}

func hasWord(words string) func([]string) bool {
	return func(args []string) bool {
		return slices.ContainsFunc(strings.Fields(words), func(word string) bool { return slices.Contains(args, word) })
	}
}

func hasMatch(pattern string) func([]string) bool {
	compiled := lazyregexp.New(pattern)
	return func(args []string) bool { return slices.ContainsFunc(args, compiled.MatchString) }
}

var asksForHealth = hasMatch(`/(healthz?|readyz|livez)\b`)

func entersNoPod(args []string) bool { return !hasWord("cp debug exec rsh run")(args) }

func isEmpty(args []string) bool { return len(args) == 0 }

// isSettings reports whether the argument of `source` looks like a settings file rather than a script.
func isSettings(args []string) bool {
	return len(args) == 1 && (strings.HasPrefix(args[0], "/etc/") || path.Ext(args[0]) == ".env")
}

// setsValue reports whether date or hostname sets its value.
func setsValue(args []string) bool {
	return Values(args, "--set") != nil || (len(args) > 1 && slices.Contains(args, "-s")) ||
		(len(args) > 0 && !strings.HasPrefix(args[0], "+") && !strings.HasPrefix(args[0], "-"))
}

// isShow reports whether ip only shows its object.
func isShow(args []string) bool {
	words := Operands(args)
	return len(words) == 1 || words[1] == "show"
}

// savesResponse reports whether curl writes a file.
func savesResponse(args []string) bool {
	return hasFlag("-O --remote-name --remote-name-all")(args) || slices.ContainsFunc(outputsOfCurl(args), isFile)
}

// joinedOutput captures a value of -o that is joined to a group of curl's flags without a value, as in -fsSoFILE.
var joinedOutput = lazyregexp.New(`^-[#0-6aBfgGiIjJklLnNOpqRsSvZ]+o(.+)`)

func outputsOfCurl(args []string) []string {
	outputs := Values(args, "-o", "--output")
	for _, arg := range args {
		if match := joinedOutput.FindStringSubmatch(arg); match != nil {
			outputs = append(outputs, match[1])
		}
	}
	return outputs
}

// startsNoCommand reports whether tmux has no operand but its subcommand.
func startsNoCommand(args []string) bool {
	return len(Operands(args))-len(Values(args, "-n", "-s", "-t")) <= 1
}

// isFile reports whether writing to a path changes something.
func isFile(path string) bool {
	return !slices.Contains([]string{"-", "/dev/null", "/dev/stdout", "/dev/stderr", "/dev/tty"}, path)
}
