// Package operator runs the operator's own programs, such as a runbook, on the operator's
// machine, and gives them a desk to work at.
// This package is for firedrill's own use.
//
// A Desk is a private directory of a drill, with tools (bin), certificates (pki), backups and a working directory. It lies
// in the directory that harness/owner keeps for the drill, so `firedrill clean` removes it after a SIGKILL. A program's
// descriptors, working directory and parent do not lead to the drill's evidence. The caller's environment may, for example
// if the evidence is kept below HOME. Where the system allows it, the program therefore finds that directory empty
// (Program.Unseen): it gets its own mount namespace. There this machine's /var/lib/etcd and /etc/kubernetes are read-only.
// This is not a lock, because a program that may create such a namespace may also leave it.
//
// Nothing that a program starts outlives it. Between us and the program is a guard, which
// is our own binary again:
//
//	drill ──lifeline──▶ guard ──▶ program ──▶ …
//
// The guard adopts every descendant whose parent has ended, so it has no child left only
// when no descendant is left. It ends them all when the program has ended, and when the
// lifeline, a pipe, is closed: by Run, because its context ended, or by the kernel, because
// the drill died.
//
// The guard itself can be killed. So every program has a mark, by which Run or
// `firedrill clean` finds its descendants. The mark is the soft limit on file locks
// (RLIMIT_LOCKS), which Linux has not enforced since 2.6. Descendants inherit it. Unlike a
// variable of the environment, it survives env -i and can be read of processes that hide
// their memory (gpg-agent, ssh-agent). `ulimit -x` shows it. Processes of su and sudo may
// have lost it; the guard still knows them.
//
// A program could remove its mark and kill its guard. It cannot where it has a mount
// namespace: if the system allows it, it has a PID namespace there too, whose first process
// is the guard. The program cannot kill that one, and the kernel ends all others with it.
// Run returns when the guard has ended, or reports that it could not.
//
// Such a program sees only its own processes in /proc, and their numbers differ from those
// outside. ps, kill and $$ work; a number that the program hands to a service outside, as
// systemd-run --scope may, means another process there.
//
// A process that a program asks others to start (a container engine, systemd-run, at, another machine) is not its
// descendant, and is not ended.
//
// The shell of a game day is different (Shell). It runs in a terminal of the user, with the environment that the drill
// hands over (Kit). It is hung up on when the drill is over, and the user's background jobs keep running.
//
// The package is apart from harness/process because that links etcd, and from harness/agent because hosts are not the
// operator's machine. It knows neither hosts nor the ledger.
package operator
