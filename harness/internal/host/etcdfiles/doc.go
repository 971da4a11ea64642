// Package etcdfiles describes etcd's files on a host at one moment. It is the contract between the agent, which inspects
// them, and the drill, which compares them.
package etcdfiles
