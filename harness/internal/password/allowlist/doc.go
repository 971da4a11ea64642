// Package allowlist replaces the words of a text that are not known to be harmless.
//
// A Vocabulary hides what may be a secret. A List is stricter, because a snapshot's data may be any word or number. A value still
// gets through a List if it consists of known words, such as "true". So do up to three short numbers or letters beside a known
// word, if no unknown word is next to them.
//
// Both know words.txt, which has the usual words in the messages of etcd, the shell, systemd, Docker and Ansible, because a drill
// reads these messages to name the cause of a failure. The errors of system calls are known too. A Vocabulary also knows
// common.txt, which `make words` generates from the programs of the hosts, and from firedrill's messages and manual.
package allowlist
