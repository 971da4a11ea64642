// Package operator runs the operator's own programs, such as a runbook, on the local machine, and gives them a workspace.
//
// The workspace, a Desk, is a private directory with tools (bin), certificates (pki), backups and a working directory. It is
// inside the directory that harness/internal/system/owner keeps for the drill, so `firedrill clean` removes it after a SIGKILL. A program
// cannot find the drill's evidence through its file descriptors, working directory or parent process. It might through the
// caller's environment, for example if the evidence is under HOME. Where the system allows it, the program therefore runs in
// its own mount namespace, in which the evidence directory appears empty (Program.Unseen) and the local /var/lib/etcd and
// /etc/kubernetes are read-only. This is not a security boundary, because a program that can create such a namespace can also
// leave it.
//
// Nothing that a program starts outlives it. The program runs under a guard, a supervising process that is another instance of
// the firedrill binary:
//
//	drill ──lifeline──▶ guard ──▶ program ──▶ …
//
// The guard adopts all orphaned descendants, so once it has no children, no descendant is left. It kills them all when the
// program exits, or when the lifeline, a pipe from the drill, is closed. Run closes the lifeline when its context is done, and
// the kernel closes it if the drill dies.
//
// Because the guard itself can be killed, every program also has a mark, by which Run or `firedrill clean` finds its
// descendants. The mark is a unique value of the soft limit on file locks (RLIMIT_LOCKS), which descendants inherit and which
// Linux has not enforced since 2.6. Unlike an environment variable, it survives env -i and is readable for processes that hide
// their memory (gpg-agent, ssh-agent). `ulimit -x` shows it. Processes started by su or sudo may lose the mark, but the guard
// still tracks them.
//
// A program could remove its mark and kill its guard. To prevent that, a program with a mount namespace also gets a PID
// namespace if the system allows it, with the guard as PID 1. The program cannot kill PID 1, and the kernel kills all other
// processes when PID 1 exits. Run waits for the guard to exit, or reports that it is stuck.
//
// Such a program sees only its own processes in /proc, with different PIDs than outside. ps, kill and $$ work. However, a PID
// that the program passes to an outside service, as systemd-run --scope may, refers to a different process there.
//
// A process that a program asks others to start (a container engine, systemd-run, at, another machine) is not its
// descendant, and is not ended.
//
// A game day's shell is different (Shell). It runs in the user's terminal, with environment variables from the drill (Kit). It
// receives SIGHUP when the drill is over, and the user's background jobs keep running.
//
// The package is separate from harness/process, which links etcd, and from harness/internal/agent, which runs on hosts. It depends on
// neither hosts nor the operation log.
//
// # A runbook on this machine
//
// If firedrill is root and may create namespaces, the read-only mounts apply. However, the
// runbook can create these directories if they do not exist, and before Linux 5.12, mounts under them stay writable. firedrill
// removes variables that point to a directory above the evidence, such as `CI_PROJECT_DIR`. It keeps `HOME` and `TMPDIR`.
package operator
