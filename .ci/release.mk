# make release builds what users download: the program, packages, container images, the list of its modules, and
# checksums. Two builds of one commit with the same versions of Go and BusyBox are the same bytes, because every date is
# that of the commit. It needs apt-get and Debian's keys (package debian-archive-keyring), but not root.

NFPM   ?= $(GO) run github.com/goreleaser/nfpm/v2/cmd/nfpm@v2.49.1
REGCTL ?= $(GO) run github.com/regclient/regclient/cmd/regctl@v0.12.1
SBOM   ?= $(GO) run github.com/CycloneDX/cyclonedx-gomod/cmd/cyclonedx-gomod@v1.10.0

VERSION = $(shell bin/firedrill version | sed -n 's/^firedrill //p')
TAR     = tar --sort=name --owner=0 --group=0 --numeric-owner --mtime=@$(SOURCE_DATE_EPOCH)
FILE    = bin/release/firedrill
IMAGE   = ghcr.io/etcd-firedrill/firedrill
DOC     = usr/share/doc/firedrill

release: export SOURCE_DATE_EPOCH ?= $(shell git log -1 --format=%ct)
release: export SOURCE_DATE_EPOC = $(SOURCE_DATE_EPOCH)# as regctl spells it
release: build
	rm -rf bin/release bin/root bin/share bin/image bin/controlplane bin/apt bin/shell
	mkdir -p bin/release bin/share
	bin/firedrill man bin/share/man
	for shell in bash fish zsh; do bin/firedrill completion $$shell >bin/share/$$shell || exit 1; done
	$(MAKE) $(FILE)-darwin-amd64.tar.gz $(FILE)-darwin-arm64.tar.gz \
		$(foreach kind,tar.gz deb rpm image.tar,$(FILE)-linux-amd64.$(kind) $(FILE)-linux-arm64.$(kind)) \
		$(FILE)-kubernetes-linux-amd64.tar.gz $(FILE)-kubernetes-linux-arm64.tar.gz
	$(SBOM) bin -json -noserial -notimestamp -std -output $(FILE).cdx.json bin/root/linux-amd64/usr/bin/firedrill
	cd bin/release && sha256sum * >SHA256SUMS

# What the release workflow does, on a tag.
publish: release
	$(MAKE) test-image
	$(REGCTL) index create --ref ocidir://bin/image:amd64 --ref ocidir://bin/image:arm64 ocidir://bin/image:$(VERSION)
	$(REGCTL) image copy ocidir://bin/image:$(VERSION) $(IMAGE):$(VERSION)
	$(REGCTL) image copy ocidir://bin/image:$(VERSION) $(IMAGE):latest
	gh release create $(VERSION) --verify-tag --generate-notes bin/release/*

# The program in its directory tree, with the licences of Go and of its modules. .ci/image.mk defines build-root.
.SECONDARY:
bin/root/%:
	$(call build-root,$@,$(word 1,$(subst -, ,$*)),$(word 2,$(subst -, ,$*)))
	mkdir -p $@/$(DOC)
	GO='$(GO)' .ci/licences.sh . $@/usr/bin/firedrill >$@/$(DOC)/firedrill-third-party.txt

$(FILE)-%.tar.gz: bin/root/%
	$(TAR) -C $</usr/bin -c firedrill -C $(CURDIR)/$</$(DOC) firedrill-third-party.txt | gzip -9n >$@

# The programs of --kubernetes, for a control plane and for real nodes. They are found if they are unpacked beside the program.
bin/controlplane/%:
	mkdir -p $@
	GOOS=linux GOARCH=$* $(call build-controlplane,$@,./... tool)
	GO='$(GO)' .ci/licences.sh fixtures/controlplane $$(find $@ -type f -executable) >$@/firedrill-kubernetes-third-party.txt

$(FILE)-kubernetes-linux-%.tar.gz: bin/controlplane/%
	$(TAR) -C $< -c $$(ls $<) | gzip -9n >$@

$(FILE)-linux-%.deb $(FILE)-linux-%.rpm: bin/root/linux-%
	VERSION=$(VERSION) ARCH=$* $(NFPM) package --config .ci/nfpm.yaml --target $(FILE)-linux-$*.deb
	VERSION=$(VERSION) ARCH=$* $(NFPM) package --config .ci/nfpm.yaml --target $(FILE)-linux-$*.rpm

# The shell and the tools of the image, for runbooks and for scripts of --verify: Debian's static BusyBox.
# The tools are in a directory that is not on the PATH of hosts, so that a host in a pod has the commands of any other host.
# BusyBox comes with its source, because it is under the GPL, and with the licence of the C library that is linked into it.
DEBIAN ?= [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] http://deb.debian.org/debian bookworm main
TOOLS   = awk base64 basename cat chmod cmp cp cut date diff dirname echo env expr find grep gunzip gzip head id ln ls mkdir \
	mktemp mv printf readlink rm rmdir sed seq sh sha256sum sleep sort stat tail tar tee test timeout touch tr uniq wc xargs zcat
APT     = apt-get -qq -o APT::Architecture=$* -o APT::Architectures=$* -o Dir::State=$$PWD -o Dir::State::status=/dev/null \
	-o Dir::Cache=$$PWD -o Dir::Etc::SourceList=$$PWD/sources.list -o Dir::Etc::SourceParts=/dev/null
SOURCES = /busybox/busybox is from the Debian package $${Package} $${Version}. Its source is in /usr/src/busybox.\nIt \
	contains $${Built-Using}, whose source is at https://snapshot.debian.org/package/glibc/\n
bin/shell/%:
	rm -rf bin/apt/$* && mkdir -p bin/apt/$*/lists/partial
	cd bin/apt/$* && printf '%s $(DEBIAN)\n' deb deb-src >sources.list && $(APT) update && $(APT) download busybox-static libc6
	cd bin/apt/$* && dpkg-deb -x busybox-static_*.deb files && dpkg-deb -x libc6_*.deb libc
	cd bin/apt/$* && $(APT) source --download-only --only-source busybox=$$(dpkg-deb -W --showformat '$${source:Version}' busybox-static_*.deb)
	install -D bin/apt/$*/files/bin/busybox $@/busybox/busybox
	mkdir -p $@/bin $@/usr/bin $@/usr/share/doc
	cp -r bin/apt/$*/files/usr/share/doc/busybox-static $@/usr/share/doc/
	install -D -m 644 -t $@/usr/share/doc/libc6 bin/apt/$*/libc/usr/share/doc/libc6/copyright
	install -D -m 644 -t $@/usr/share/common-licenses /usr/share/common-licenses/GPL-2 /usr/share/common-licenses/LGPL-2.1
	install -D -m 644 -t $@/usr/src/busybox bin/apt/$*/busybox_*
	dpkg-deb -W --showformat '$(SOURCES)' bin/apt/$*/busybox-static_*.deb >$@/usr/share/doc/busybox-static/SOURCE
	for tool in $(TOOLS:%=busybox/%) bin/sh usr/bin/env; do ln -s /busybox/busybox $@/$$tool || exit 1; done
	for tool in etcdctl etcdutl; do ln -s firedrill $@/usr/bin/$$tool || exit 1; done

# An OCI archive, which `docker load` takes too.
$(FILE)-linux-%.image.tar: bin/root/linux-% bin/shell/%
	$(TAR) -C bin/shell/$* -cf bin/shell-$*.tar .
	$(TAR) -C $< -cf bin/image-$*.tar .
	$(REGCTL) image create --platform linux/$* --created $(shell date -u -d @$(SOURCE_DATE_EPOCH) +%FT%TZ) ocidir://bin/image:$*
	$(REGCTL) image mod --replace --layer-add tar=bin/shell-$*.tar --layer-add tar=bin/image-$*.tar \
		--env PATH=/usr/bin:/busybox --config-entrypoint '["firedrill"]' ocidir://bin/image:$*
	$(REGCTL) image export --name $(IMAGE):$(VERSION) ocidir://bin/image:$* $@

# Runs a generated runbook and a script of --verify in the image that `make release` built. The container has CRI-O's default
# capabilities, and the one that the CronJobs add.
CAPABILITIES = CHOWN DAC_OVERRIDE FOWNER FSETID KILL NET_BIND_SERVICE SETGID SETPCAP SETUID SYS_CHROOT
.PHONY: test-image
test-image:
	docker load --input $(FILE)-linux-$$($(GO) env GOHOSTARCH).image.tar
	docker run --rm --interactive --pull never --network none --cap-drop ALL $(CAPABILITIES:%=--cap-add %) \
		--entrypoint /bin/sh $(IMAGE):$(VERSION) <.ci/test-image.sh
