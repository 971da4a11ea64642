# The packages for Debian and Red Hat. `make release` sets the variables, and writes the files.
name: firedrill
arch: ${ARCH}
version: ${VERSION}
maintainer: The authors of firedrill <https://github.com/etcd-firedrill/firedrill>
homepage: https://github.com/etcd-firedrill/firedrill
section: admin
description: |-
  fire drills for etcd
  firedrill starts a real etcd cluster, breaks it, recovers it by the documented
  procedure or by your runbook, and proves what came back.
rpm:
  buildhost: firedrill # and not the name of the machine, or no two builds would be alike
contents:
  - {src: "bin/root/linux-${ARCH}/usr/bin/firedrill", dst: /usr/bin/firedrill, expand: true}
  # Debian's slim images drop every file of /usr/share/doc that has another name.
  - {src: "bin/root/linux-${ARCH}/usr/share/doc/firedrill/firedrill-third-party.txt", dst: /usr/share/doc/firedrill/copyright, expand: true, packager: deb}
  - {src: "bin/root/linux-${ARCH}/usr/share/doc/firedrill/firedrill-third-party.txt", dst: /usr/share/licenses/firedrill/firedrill-third-party.txt, type: license, expand: true, packager: rpm}
  - {src: "bin/share/man/*.1", dst: /usr/share/man/man1/}
  - {src: bin/share/bash, dst: /usr/share/bash-completion/completions/firedrill}
  - {src: bin/share/fish, dst: /usr/share/fish/vendor_completions.d/firedrill.fish}
  - {src: bin/share/zsh, dst: /usr/share/zsh/vendor-completions/_firedrill, packager: deb}
  - {src: bin/share/zsh, dst: /usr/share/zsh/site-functions/_firedrill, packager: rpm}
