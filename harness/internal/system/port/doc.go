// Package port reserves TCP ports on 127.0.0.1, and keeps other local users from connecting to them.
//
// A reservation lets a host keep its port while it is powered off and nothing listens there. The package is separate because
// the container and Kubernetes runtimes both need it.
package port
