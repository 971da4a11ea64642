// Package allowlist replaces all words of a text that are not known to be harmless.
//
// words.txt has the usual words in the messages of etcd, the shell, systemd, Docker and Ansible, because a drill reads these
// messages to name the cause of a failure. The errors of system calls are known too.
//
// A value still gets through if it consists of known words, such as "true". So do up to three short numbers or letters beside a
// known word, if no unknown word is next to them.
package allowlist
