package sandbox

// EtcdInside is the address at which the program reaches etcd.
const EtcdInside = "127.0.0.1:2379"

// Sandbox describes a program to run in isolation, with its files and network addresses.
type Sandbox struct {
	Command []string
	Files   map[string][]byte // the files to create in the sandbox's root directory
	Listen  string            // the program's listen address, which is the same inside and outside the sandbox
	Etcd    string            // the address to which EtcdInside is forwarded
}
