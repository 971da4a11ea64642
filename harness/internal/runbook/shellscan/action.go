package shellscan

// Action classifies the effect of a call. The table in programs.go assigns the actions.
type Action string

// The actions of the shell itself.
const (
	Assigns    Action = "assign"     // A=b, export, local, let, (( ))
	Asks       Action = "ask"        // reads input, as the builtin read does
	Controls   Action = "control"    // true, break, shift, for, case
	Defines    Action = "define"     // defines a function
	Exits      Action = "exit"       // exit or return
	OpensShell Action = "open-shell" // ssh m1, sudo -i: the commands come from the terminal or from an input that is not in the text
	SetsUp     Action = "set-up"     // cd, set, trap, wait, and source for a file of settings
	Tests      Action = "test"       // test, [[ ]], false, while, until
)

// The actions of read-only commands.
const (
	Prints      Action = "print"
	Probes      Action = "probe" // checks whether a program is installed
	Queries     Action = "query" // queries the cluster, and fails while the cluster is unavailable
	Reads       Action = "read"  // any other read-only command
	ShowsState  Action = "show-state"
	Sleeps      Action = "sleep"
	TestsHealth Action = "test-health"
	Verifies    Action = "verify" // reports its result in the exit status, like grep -q
)

// The actions on units, containers and processes.
const (
	Disables Action = "disable"
	Enables  Action = "enable"
	Kills    Action = "kill"
	Reboots  Action = "reboot"
	Restarts Action = "restart"
	RunsEtcd Action = "run-etcd" // runs etcd directly, without a supervisor
	Starts   Action = "start"
	Stops    Action = "stop"
)

// The actions on files.
const (
	Archives     Action = "archive" // creates or extracts an archive
	ChangesMode  Action = "chmod"
	ChangesOwner Action = "chown"
	Copies       Action = "copy"   // copies or links a file
	Creates      Action = "create" // creates an empty file or directory
	Downloads    Action = "download"
	Edits        Action = "edit"
	Moves        Action = "move"
	Removes      Action = "remove"
	Writes       Action = "write" // a redirection, tee, dd
)

// The actions on etcd.
const (
	AddsMember       Action = "add-member"
	ChangesAuth      Action = "change-auth"
	ChangesMember    Action = "change-member" // promotes or updates
	DeletesKeys      Action = "delete-keys"
	Maintains        Action = "maintain" // compacts, defragments, disarms an alarm or moves the leader
	PutsKeys         Action = "put-keys"
	RemovesMember    Action = "remove-member"
	RestoresSnapshot Action = "restore-snapshot"
	SavesSnapshot    Action = "save-snapshot"
)

// The other actions.
const (
	CallsKubernetes Action = "call-kubernetes" // changes Kubernetes objects, without running a command in a Pod
	Certifies       Action = "certify"         // creates a key or a certificate
	ChangesFirewall Action = "change-firewall"
	Installs        Action = "install" // installs a package
	Notifies        Action = "notify"  // notifies people, for example by mail
	Sends           Action = "send"    // sends a request with data
	Other           Action = ""        // an unknown command, which may change anything
)

// Purpose is the role of a command in a runbook. The purpose of several commands together is the highest of their purposes.
type Purpose int

// The purposes. Those up to Guard are read-only.
const (
	Display     Purpose = iota // it shows something
	Query                      // it shows the cluster's state, and fails while the cluster is unavailable
	HealthTest                 // it checks that the cluster is healthy
	Guard                      // later lines depend on it: a test, an assignment, cd
	Preparation                // it changes something, but cannot start etcd
	Change                     // it makes any other change, or is unknown
)

// Purpose returns the purpose of an action.
func (a Action) Purpose() Purpose {
	switch a {
	case Controls, Prints, Probes, Reads, ShowsState, Sleeps:
		return Display
	case Queries:
		return Query
	case TestsHealth:
		return HealthTest
	case Assigns, Asks, Defines, Exits, SetsUp, Tests, Verifies:
		return Guard
	case Archives, ChangesMode, Copies, Creates, Downloads, Installs, SavesSnapshot:
		return Preparation
	default:
		return Change
	}
}
