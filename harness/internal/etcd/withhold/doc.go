// Package withhold keeps the data of a user's snapshot out of the text that firedrill stores and shows.
//
// A program that reads the restored cluster can print a value in any form: as it is, in base64, in JSON, or as an argument of its
// next command. A search for the snapshot's values would miss most of these forms. So a Filter works the other way round: it
// keeps only words that are known from another source, and replaces all others.
//
// There are two such sources. Package allowlist has the usual words of messages. And the caller teaches the Filter the texts that
// it stores anyway, such as the runbook.
package withhold
