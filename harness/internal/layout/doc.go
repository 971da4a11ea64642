// Package layout reads the configuration files of a cluster's nodes, and derives from them how to set up a drill's hosts.
package layout
