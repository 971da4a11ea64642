// Package runbookscan reads a runbook before it runs, and finds the commands that would act on
// this machine or on real servers instead of a drill's hosts.
//
// Shell scripts are analyzed with package shellscan, and other files are searched for keywords. Nothing is executed. The
// package guards against accidentally running a production script; it does not stop a script that hides its commands.
//
// These commands act outside the drill:
//
//   - programs that reach other machines or manage this one, such as `ssh`, `scp`, `ansible-playbook`, `systemctl`, `kubeadm`,
//     `talosctl`, `docker stop` and `reboot`
//   - changes to directories such as /var/lib/etcd, /etc/kubernetes, /etc/etcd and /var/lib/rancher, for example by `rm`, `mv`,
//     `cp`, `sed -i`, --data-dir or a redirection
//   - `etcdctl` with fixed endpoints, and `kubectl` with the user's own kubeconfig
//
// firedrill reads every branch of a shell script, and the scripts that it sources or starts by a path. In other languages, and in
// shell code that does not parse, it only searches for the names of these programs and directories.
package runbookscan
