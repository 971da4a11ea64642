// Package manifest turns the objects that a Kubernetes API server has stored in etcd into files for `kubectl create`, and a
// script that restores their managed fields.
//
// It links only the API groups that have namespaced resources, and builds its scheme on first use, because the program is also
// the agent of every host. No error quotes a value.
package manifest
