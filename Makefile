# CGO_ENABLED=0: our binary is the agent and etcd on hosts that hold no C library.
export CGO_ENABLED = 0
# For all that is built alike, so that it is compiled once: etcd alone takes a minute.
GOFLAGS += -trimpath
export GOFLAGS

GO         ?= go
GOLANGCI   ?= $(GO) run github.com/golangci/golangci-lint/v2/cmd/golangci-lint@v2.15.0
ACTIONLINT ?= $(GO) run github.com/rhysd/actionlint/cmd/actionlint@v1.7.12
APIDIFF    ?= $(GO) run golang.org/x/exp/cmd/apidiff@v0.0.0-20261211212107-2c960c75c82f

.PHONY: all build etcd kubernetes release publish test test-kubernetes short bench catalogue versions lint api format clean

all: build

# The command, in bin/.
build:
	$(GO) build -o bin/firedrill ./cmd/firedrill

# A released etcd with its tools, for --etcd-bin: make etcd VERSION=3.6.0 builds bin/etcd-3.6.0.
etcd:
	@test -n "$(VERSION)" || { echo "make etcd needs a version, as in: make etcd VERSION=3.6.0" >&2; exit 1; }
	GO=$(GO) fixtures/etcd/build.sh $(VERSION) bin/etcd-$(VERSION:v%=%)

# Kubernetes' own programs, for tests. The first build takes ten minutes on two cores.
kubernetes:
	$(call build-controlplane,bin/kubernetes,./...)

# Builds packages of the module into a directory. One program is the whole control plane, by the names of these links.
define build-controlplane
$(GO) build -C fixtures/controlplane -ldflags "$$(cat fixtures/controlplane/ldflags)" -o $(CURDIR)/$(1)/ $(2)
cd $(1) && for name in kube-apiserver kube-controller-manager kube-scheduler kubectl; do ln -sf controlplane $$name; done
endef

# What users download, in bin/release.
include .ci/release.mk

# Every test, on both runtimes where a Docker engine answers. A drill that has no time
# judges nothing, so what tests build is compiled first, and what needs a core for itself
# (packages, drills on containers, game days) runs once for a core. A drill on processes
# waits for half of its time: there are two for a core. What takes longest comes first.
# go test ./scenarios runs all scenarios one by one.
LONG := ./harness/drill ./harness/container ./cmd/firedrill ./harness/gameday ./harness/agent
CORES := $(shell nproc)
GINKGO := $(GO) run github.com/onsi/ginkgo/v2/ginkgo --randomize-all --timeout 75m --output-dir=bin
test:
	$(GO) vet ./...
	$(GO) build -C fixtures/versitygw -o /dev/null github.com/versity/versitygw/cmd/versitygw
	$(GO) build -C fixtures/etcd35 go.etcd.io/etcd/server/v3 go.etcd.io/etcd/etcdctl/v3 go.etcd.io/etcd/etcdutl/v3
	$(GO) test -count=1 -p $(CORES) -timeout 60m $(LONG) $$($(GO) list ./... | grep -v -e /scenarios$$ $(LONG:.%=-e %$$))
	$(GINKGO) --procs=$(CORES) --label-filter='container || gameday' --junit-report=containers.junit.xml ./scenarios
	$(GINKGO) --procs=$$((2 * $(CORES))) --label-filter='!container && !gameday && !control-plane' --junit-report=processes.junit.xml ./scenarios

# What needs Kubernetes: a control plane on drilled clusters, and as root a node on this machine.
test-kubernetes: export KUBEBUILDER_ASSETS ?= $(CURDIR)/bin/kubernetes
test-kubernetes: kubernetes
	$(GO) test -count=1 -p 1 -timeout 30m -run 'Kubernetes|Pod' ./fixtures/onenode ./harness/pods ./cmd/firedrill
	$(GINKGO) --procs=$(CORES) --label-filter=control-plane --junit-report=kubernetes.junit.xml ./scenarios

# Only what needs no host: no drill, no runtime. Single processes of etcd there are.
short:
	$(GO) test -count=1 -short -timeout 5m ./...

# The promises on speed and memory, as a table of ratios measured in this run.
bench:
	FIREDRILL_BENCH=full $(GO) test -count=1 -p 1 -timeout 120m -run '^$$' -bench . -benchtime 1x ./...

# Every scenario so often on each runtime, and the tables of scenarios/README.md made of it.
# Drills that did not hold are figures too; only a broken harness (3) ends it.
REPEAT ?= 5
catalogue: build
	bin/firedrill run --all --repeat $(REPEAT) --runtime process --json --out bin/firedrill-runs >bin/process.json || [ $$? -lt 3 ]
	bin/firedrill run --all --repeat $(REPEAT) --runtime container --json --out bin/firedrill-runs >bin/container.json || [ $$? -lt 3 ]
	bin/firedrill catalogue --write scenarios/README.md bin/process.json bin/container.json

# Every scenario on each of these releases, the upgrades from each to the next, and the table of scenarios/versions.md.
VERSIONS ?= 3.5.36 3.6.17 3.7.4
versions: build
	set -e; old=; for version in $(VERSIONS); do \
		$(MAKE) etcd VERSION=$$version >&2; new="--etcd-bin bin/etcd-$$version"; \
		bin/firedrill run --all $$new --json --out bin/firedrill-runs || [ $$? -lt 3 ]; \
		[ -z "$$old" ] || bin/firedrill run etcd-upgrade-member-lost etcd-upgrade-quorum-lost etcd-downgrade \
			$$old $$new --json --out bin/firedrill-runs || [ $$? -lt 3 ]; \
		old=$$new; \
	done >bin/versions.json
	bin/firedrill report versions --write scenarios/versions.md bin/versions.json

lint: api
	$(ACTIONLINT) -shellcheck= -pyflakes= .github/workflows/*.yml fixtures/ci/github-actions.yml
	$(GOLANGCI) run

# Programs written against the released version must still compile. .ci/released.api holds
# its exported names, as `apidiff -m -w` wrote them there.
api:
	@changes=$$($(APIDIFF) -m -incompatible .ci/released.api github.com/etcd-firedrill/firedrill) || exit 1; \
	if [ -n "$$changes" ]; then \
		echo "These changes break programs written against the released version:" >&2; \
		echo "$$changes" >&2; exit 1; \
	fi

format:
	$(GOLANGCI) fmt

# What make made, and what drills left behind that were killed.
clean: build
	bin/firedrill clean
	rm -rf bin
