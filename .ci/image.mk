# make image builds the image `firedrill` for the engine's architecture. It contains only the program, so nothing is pulled.
#
# It is meant for Macs too, which have GNU make 3.81 and BSD tools. So it uses only Go, Docker and POSIX commands.

.PHONY: image

TAG = firedrill
ENGINE_ARCH = $(or $(shell docker version --format '{{.Server.Arch}}'),$(error make image needs a running Docker engine))

# $(call build-root,DIRECTORY,GOOS,GOARCH) builds the disk of a machine that has only the program. make release uses it too.
define build-root
mkdir -p -m 1777 $(1)/tmp
GOOS=$(2) GOARCH=$(3) $(COMPILE) build -ldflags='-s -w' -o $(1)/usr/bin/ ./cmd/firedrill
endef

# --platform overrides DOCKER_DEFAULT_PLATFORM, which would mislabel the image.
image:
	$(call build-root,bin/image-root,linux,$(ENGINE_ARCH))
	docker build --platform linux/$(ENGINE_ARCH) --tag $(TAG) --file .ci/image.Dockerfile bin/image-root
