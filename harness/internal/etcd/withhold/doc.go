// Package withhold keeps the data of a user's snapshot out of the text that firedrill stores and shows.
//
// A program that reads the restored cluster can print a value in any form: as it is, in base64, in JSON, or as an argument of its
// next command. A search for the snapshot's values would miss most of these forms. So a Filter works the other way round: it
// keeps only words that are known from another source, and replaces all others.
//
// There are two such sources. words.txt has the usual words in the messages of etcd, the shell, systemd, Docker and Ansible,
// because a drill reads these messages to name the cause of a failure; New adds the errors of system calls. And the caller
// teaches the Filter the texts that it stores anyway, such as the runbook.
//
// A value still gets through if it consists of known words, such as "true". So do up to three short numbers or letters beside a
// known word, if no unknown word is next to them.
package withhold
