# CGO_ENABLED=0: our binary is the agent and etcd on hosts that hold no C library.
export CGO_ENABLED = 0
# Everything is built with the same flags, so that it is compiled once. Without a debugger's data, a test program links a fifth
# faster. Stack traces and profiles do not need that data.
GOFLAGS += -trimpath -gcflags=all=-dwarf=false
export GOFLAGS
# Otherwise the `git status` of each build changes .git, and Go's test cache forgets the tests that list this directory.
export GIT_OPTIONAL_LOCKS = 0

GO         ?= go
# The compiler and the linters are faster if they collect garbage less often. Live drills run without this.
COMPILE    ?= env GOGC=400 $(GO)
GOLANGCI   ?= $(COMPILE) run github.com/golangci/golangci-lint/v2/cmd/golangci-lint@v2.16.0
ACTIONLINT ?= $(COMPILE) run github.com/rhysd/actionlint/cmd/actionlint@v1.7.12
SHELLCHECK ?= shellcheck

.PHONY: all build drill etcd kubernetes release publish bench lint shellcheck format clean

all: build

# The command, in bin/.
build:
	$(COMPILE) build -o bin/firedrill ./cmd/firedrill

# The README's first drill. A drill that does not pass has a page too, but one that cannot start has none.
PAGE := bin/drill.html
drill: build
	@rm -f $(PAGE)
	@bin/firedrill run kubeadm-force-new-cluster --html $(PAGE); status=$$?; \
		if [ -s $(PAGE) ]; then echo "Open the report in a browser: $$(pwd)/$(PAGE)"; fi; exit $$status

# A released etcd with its tools, for --etcd-bin: make etcd VERSION=3.6.0 builds bin/etcd-3.6.0.
etcd:
	@test -n "$(VERSION)" || { echo "make etcd needs a version, as in: make etcd VERSION=3.6.0" >&2; exit 1; }
	GO=$(GO) fixtures/etcd/build.sh $(VERSION) bin/etcd-$(VERSION:v%=%)

# Kubernetes' own programs, for tests. The first build takes ten minutes on two cores.
kubernetes:
	$(call build-controlplane,bin/kubernetes,./... tool)

# Builds packages of the module into a directory. One program is the whole control plane, by the names of these links.
define build-controlplane
$(COMPILE) build -C fixtures/controlplane -ldflags "$$(cat fixtures/controlplane/ldflags)" -o $(CURDIR)/$(1)/ $(2)
cd $(1) && for name in kube-apiserver kube-controller-manager kube-scheduler kubectl; do ln -sf controlplane $$name; done
endef

# make image.
include .ci/image.mk

# What users download, in bin/release.
include .ci/release.mk

# make test, make test-all and the other targets that run tests.
include .ci/test.mk

# make test-engines.
include .ci/engines.mk

# The promises on speed and memory, as a table of ratios measured in this run.
bench:
	FIREDRILL_BENCH=full FIREDRILL_TEST_NEEDS=all $(GO) test -count=1 -p 1 -timeout 120m -run '^$$' -bench . -benchtime 1x ./...

# The common words that the filter of output shows.
.PHONY: words
words: build $(BASE_IMAGE)
	.ci/words.sh "$$($(BASE_IMAGE))" bin/firedrill >bin/common.txt
	mv bin/common.txt harness/internal/password/withhold/common.txt

# The measured tables of the manual.
include .ci/tables.mk

# The files of firedrill init.
EXAMPLE := harness/cli/internal/plan/planfile/example

lint: shellcheck
	$(ACTIONLINT) -shellcheck= -pyflakes= .github/workflows/*.yml fixtures/ci/github-actions.yml $(EXAMPLE)/github.yml
	$(GOLANGCI) run ./... ./fixtures/testdata/needs ./fixtures/testdata/sidebyside

# The scripts that go to real hosts, the workstation and the VM. sh runs those that set a machine up, so they have no "#!".
RECOVERER := harness/drill/internal/recoverer
USERJOB   := harness/drill/internal/provider/userjob/files
shellcheck:
	$(SHELLCHECK) --shell=sh harness/container/dockerfiles/*.sh harness/container/internal/firstboot/*.sh $(USERJOB)/*.sh harness/drill/internal/toolcalls/*.sh
	$(SHELLCHECK) --shell=bash $(USERJOB)/../jobtrace/*.bash harness/drill/internal/provider/backupfiles/*.bash harness/container/internal/firstboot/*.bash
	$(SHELLCHECK) $(filter-out %.py,$(wildcard $(RECOVERER)/workstation/files/*)) $(RECOVERER)/team/bashrc
	$(SHELLCHECK) .ci/licences.sh .ci/shellcheck-starters.sh .ci/words.sh fixtures/engines/*.sh fixtures/internal/plainservers/*.sh
	$(SHELLCHECK) --shell=sh fixtures/internal/plainservers/*/*.sh
	.ci/shellcheck-starters.sh $(SHELLCHECK)

format:
	$(GOLANGCI) fmt

# What make made, and what drills left behind that were killed.
clean: build
	bin/firedrill clean
	fixtures/internal/plainservers/clean.sh 2>/dev/null || true
	docker image rm firedrill-debian:test firedrill-debian:bookworm >/dev/null 2>&1 || true
	rm -rf bin
