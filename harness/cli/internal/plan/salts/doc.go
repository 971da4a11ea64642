// Package salts keeps the checksums in results from revealing passwords.
//
// A result has the masked text of its inputs, so a plain checksum of them would confirm a guess of a password. A stored checksum of
// inputs with a secret therefore has a salt that is at least as private as those inputs: the plan's, if they are committed with the
// plan, or else the user's private one.
//
// Today's checksums are plain, and get their salt when they are stored. A stored checksum shows which salt it has, so a comparison
// needs neither Git nor a search for secrets.
package salts
