// Package withhold keeps secrets, and the data of a user's snapshot, out of the text that firedrill stores and shows.
//
// A program can print a value in any form: as it is, in base64, in JSON, or as an argument of its next command. It may also have
// decrypted the value itself. A search would miss most of these. So a Filter works the other way round: it keeps only words that
// are known from another source, and replaces the others. It knows nothing about shells, traces or encodings.
//
// The caller teaches the Filter the texts that it stores anyway, such as the runbook. words.txt has the usual words in the messages
// of etcd, the shell, systemd, Docker and Ansible, because a drill reads these to name the cause of a failure. The filter for secrets
// also knows common.txt, which `make words` generates from the programs of the hosts, and from firedrill's messages and manual.
//
// The filter for a snapshot's data is stricter, because that may be any word or number. A value still gets through it if it consists
// of known words, such as "true". So do up to three short numbers or letters beside a known word, if no unknown word is next to them.
package withhold
