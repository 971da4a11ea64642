// Package plain is the site.Provider of a runtime's own hosts, on which the agent runs etcd from a manifest that the drill
// writes.
package plain
