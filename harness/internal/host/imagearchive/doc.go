// Package imagearchive writes images of one layer in the format of `docker save`, which Docker and containerd load.
//
// It is importable because the harness and the fixtures share no internal directory.
package imagearchive
