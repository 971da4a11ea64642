// Package withhold keeps secrets, and the data of a user's snapshot, out of the text that firedrill stores and shows.
//
// A program can print a value in any form: as it is, in base64, in JSON, or as an argument of its next command. It may also have
// decrypted the value itself. A search would miss most of these. So a Filter works the other way round: it keeps only words that
// are known from another source, and replaces the others. It knows nothing about shells, traces or encodings.
//
// There are two such sources. Package allowlist has the common words of messages. And the caller teaches the Filter the texts that
// it stores anyway, such as the runbook.
package withhold
