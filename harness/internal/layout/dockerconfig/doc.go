// Package dockerconfig reads which containers a command line of Docker or Compose creates. It runs neither program, and
// sees only the files and the variables that its caller gives it.
//
// A value may expand to 1 MiB, and all values of a project to 16 MiB.
//
// # How a drill provides the images
//
// A name may end with a digest. Only the engine compares it: a Dockerfile or a substitute image takes any digest. If no tag
// specifies the version, only the members' image gets a substitute image, and only if `etcd-version` or a flag gives the version.
//
// A tag with another minor version than the drill's etcd gets no substitute image. For etcd's own container that is an error, and
// a runbook that needs such an image is inconclusive. To test another version on purpose, pass --etcd-version, --etcd-bin or
// --image. It then replaces the version of the user's nodes, and also the server in the user's own image.
//
// The user's own image must have `etcd` in its `PATH` or its working directory, and supplies the hosts' etcd tools. If those are
// missing, are scripts or need musl, the drill's etcd and tools replace the image's. A different or unknown minor version is then
// an error, unless one of these flags chooses the version.
//
// If the image's entrypoint configures etcd, firedrill runs it to determine the settings. The entrypoint has 30 s to call etcd.
// Until it runs again, firedrill detects only edits to mounts, etcd's own variables and the flags in `command`.
//
// Images are found in shell commands, in their variables and --env, in Compose files, and in Ansible's `docker_container`. In
// other text, such as Python, only etcd's images with a tag are found.
package dockerconfig
