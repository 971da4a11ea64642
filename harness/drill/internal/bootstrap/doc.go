// Package bootstrap creates a drill's etcd cluster. Depending on the scenario, it preloads keys, adds the members one at a
// time, and enables authentication.
package bootstrap
