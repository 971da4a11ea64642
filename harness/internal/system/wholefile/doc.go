// Package wholefile reads a file into memory, up to one limit of size. So a snapshot that is passed in place of a policy, a key or
// a report is an error, and does not exhaust the memory. Snapshots and archives are streamed, and have no such limit.
//
// The package imports only text helpers, so that every other package can use it.
package wholefile
