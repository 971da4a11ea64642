# The tiers of tests. harness/README.md says what each one runs, and how long it takes.

.PHONY: short test test-all test-browser test-slice test-packages test-recordings test-live test-kubernetes test-race test-starters soak recordings mutants compile-tests base-image

CORES := $(shell nproc)
# `make lint` vets.
GOTEST := $(GO) test -count=1 -vet=off

# Packages whose tests start hosts, and the longest of the others, in the order in which they start. The tests of
# harness/process and harness/rehearse run one at a time and mostly wait, so they share a core. harness/drill runs six drills
# at a time, so it starts last.
HOSTS := ./cmd/firedrill ./harness/process ./harness/rehearse ./harness/container ./harness/drill
LONG  := ./reports/render ./harness/observe ./harness/workload ./harness/check ./harness/gameday ./harness/snapshot \
	./harness/drill/internal/preview ./harness/agent ./harness/operator ./harness/store
REST   = $$($(GO) list ./... | grep -v -e /scenarios$$ $(patsubst .%,-e %$$,$(HOSTS) $(LONG)))

# Go tests that need Kubernetes' programs, most of them a node too.
NEED_NODE := TestPod TestPods TestManifestsOnKubernetes TestRehearsalAsksKubernetes.* TestUserDataStaysPrivateOnPods TestAPIServerOfAKilledRunStops
# Go tests that open pages in Chromium, without hosts.
IN_BROWSER := Test.*InABrowser
# Go tests that start clusters in containers. Those in HOSTS run after the other tests, because they can time out
# beside the six drills of harness/drill.
HEAVY := TestContainer TestRealHosts.* TestUserDataStaysPrivateOnAllHosts \
	TestHostsOfASuspendedRunStopWithoutAVerdict TestHostsOfAKilledRunServeOnWithKeep
# Go tests that only test-all runs, because they are slow or compile etcd 3.5 or versitygw. The name with a wildcard
# and a slash stays last, because `go test` stops at the first name that matches in part.
SLOW := TestABackupOfALargeDatabaseIsVerified TestAUserThatCanNoLongerWriteIsFound TestAScriptThatCannotBeFollowedIsInconclusive \
	TestCarelessRecoveryFailsEveryTry TestAGzipAbove4GiBIsWhole TestRcloneFindsFilesFoldersAndPrefixes \
	TestBrokenClusterIsJudgedAtAStandstill TestExplainPrintsTheCommandsThatRun TestTeamMeetsAnUnreachableHost \
	TestWallHidesFaultsAndSpareHosts TestRecoveryBeginsAfterASlowElection TestWithholdingChangesNoVerdictOrCause TestGoodBackupHolds/container \
	$(HEAVY) TestWithAnotherEtcdThanOurs TestOlderEtcdLacksOtherCommands TestRestoreFromThirdPartyS3Server TestScripts/store-s3 Test.*/versitygw

# $(call any,A B/c) is the pattern of `go test` for exactly these tests: ^A$|^B$/^c$.
space := $() $()
any = '$(subst /,$$/^,$(subst $(space),|,$(patsubst %,^%$$,$(strip $(1)))))'

# Tests that share a core end sooner under SCHED_BATCH, which disfavours a thread that wakes (sched(7)).
BATCH := chrt --batch 0

# $(call packages,NAMES) runs all Go tests but these and the heavy tests of HOSTS.
# Tests without hosts mostly wait, so three packages share a core.
define packages
$(BATCH) $(GOTEST) -p $$((3 * $(CORES))) -timeout 15m -skip $(call any,$(1)) $(LONG) $(REST); first=$$?; \
$(BATCH) $(GOTEST) -p $$(($(CORES) + 1)) -timeout 45m -skip $(call any,$(HEAVY) $(1)) $(HOSTS) && exit $$first
endef

# $(call specs,NAME,FILTER) runs the drills without a control plane whose labels match. scenarios/tiers_test.go has the labels.
# A drill waits for much of its time, so two on processes share a core. A drill on containers or a game day needs a core,
# because its clients send at a fixed rate however slow it gets.
SUITE  := scenarios/scenarios.test
GINKGO := $(GO) run github.com/onsi/ginkgo/v2/ginkgo --randomize-all --silence-skips --timeout 3h --output-dir=bin
LIGHT  := process && !gameday
ginkgo  = $(GINKGO) --junit-report=$(1).junit.xml --procs=$(2) --label-filter='$(3)' $(SUITE) -- -test.run=^TestScenarios$$ $(SUITE_FLAGS)
define specs
$(call ginkgo,$(1)-containers,$(CORES),drill && ($(2)) && !control-plane && !($(LIGHT))); first=$$?; \
$(BATCH) $(call ginkgo,$(1)-processes,$$((2 * $(CORES))),drill && ($(2)) && !control-plane && $(LIGHT)) && exit $$first
endef

# $(call control-plane-specs,NAME,FILTER) runs the others. Two run at a time on any machine, because the usual limit on inotify
# instances allows only three nodes.
KUBEBUILDER_ASSETS ?= $(CURDIR)/bin/kubernetes
WITH_KUBERNETES    := KUBEBUILDER_ASSETS='$(KUBEBUILDER_ASSETS)'
control-plane-specs = $(WITH_KUBERNETES) $(call ginkgo,$(1)-kubernetes,2,($(2)) && control-plane)

WITHOUT_HOSTS = -short $(LONG) $(HOSTS) ./scenarios $(REST)
short:
	$(GOTEST) -p $$((3 * $(CORES))) -timeout 5m -skip $(call any,$(IN_BROWSER)) $(WITHOUT_HOSTS)

# The race detector needs cgo, and a program that is linked with the C library cannot run on a host.
NEED_STATIC := ./harness/process ./harness/container
test-race: export CGO_ENABLED = 1
test-race:
	$(GOTEST) -race -p $(CORES) -timeout 30m $(filter-out $(NEED_STATIC),$(WITHOUT_HOSTS))

test: test-recordings
	$(call packages,$(NEED_NODE) $(IN_BROWSER) $(SLOW))
	$(call specs,core,core)

# Only the packages with such tests are named, because linking the tests of all packages takes minutes.
test-browser:
	$(GOTEST) -run $(call any,$(IN_BROWSER)) $$(grep -rl --include='*_test.go' '^func $(IN_BROWSER)' ./* | xargs dirname | sort -u)

# PART selects drills of ./scenarios by their labels, as in PART=talos or PART='control && container'.
test-all: compile-tests
ifdef PART
	$(call specs,part,$(PART))
	$(call control-plane-specs,part,$(PART))
else
	$(MAKE) -k -j1 -o compile-tests test-recordings test-packages test-kubernetes test-live test-race
endif

test-recordings: compile-tests
	cd scenarios && ../$(SUITE) -test.short
	$(call ginkgo,recordings,$(CORES),replay)

test-packages: compile-tests
	$(COMPILE) build -C fixtures/versitygw -o /dev/null github.com/versity/versitygw/cmd/versitygw
	$(COMPILE) build -C fixtures/etcd35 go.etcd.io/etcd/server/v3 go.etcd.io/etcd/etcdctl/v3 go.etcd.io/etcd/etcdutl/v3
	($(call packages,$(NEED_NODE))); first=$$?; \
	$(GOTEST) -p $(CORES) -timeout 45m -run $(call any,$(HEAVY)) $(HOSTS) && exit $$first

test-kubernetes: kubernetes compile-tests
	$(WITH_KUBERNETES) $(GOTEST) -p 1 -timeout 30m -run $(call any,$(NEED_NODE)) ./fixtures/onenode ./harness/pods ./harness/rehearse ./cmd/firedrill
	$(call control-plane-specs,core,core)

test-live: kubernetes compile-tests
	$(call specs,live,live)
	$(call control-plane-specs,live,live && !core)

# Every row of cmd/firedrill/testdata/starters/matrix.txt. Run it after a change to recovery/starter.
test-starters: kubernetes
	$(WITH_KUBERNETES) $(GOTEST) -v -timeout 3h -run ByStarterRunbooks ./cmd/firedrill -all-starters

# One slice of the live cases that `make test` leaves out. The commit's hash chooses it, unless SLICE does.
SLICES := 8
SLICE  ?= $(shell echo $$((0x$$(git rev-parse --short=7 HEAD | cut -c1-7) % $(SLICES))))
test-slice: compile-tests
	@echo "slice $(SLICE) of 0 to $$(($(SLICES) - 1)); to run it again: make test-slice SLICE=$(SLICE)"
	$(call specs,slice,slice-$(SLICE))

# Every case runs live on each of its kinds of host. A shard that has passed on this code does not run again.
SHARDS := 16
SHARD  ?= $(shell seq 0 $$(($(SHARDS) - 1)))
SOAKED  = bin/soak/$(shell git rev-parse --short HEAD)-$(shell git diff HEAD | sha256sum | cut -c1-8)
soak: export FIREDRILL_REQUIRE ?= container,kubernetes
soak: kubernetes compile-tests
	$(MAKE) -k -j1 $(SHARD:%=$(SOAKED)/shard-%)

bin/soak/%:
	$(call specs,$(@F),$(@F))
	$(call control-plane-specs,$(@F),$(@F))
	mkdir -p $(@D) && touch $@

# Renews the recordings: all, or those that PART selects. PART=unrecorded makes the missing ones.
recordings: SUITE_FLAGS = -record
recordings: $(if $(PART),,kubernetes) compile-tests
	$(call specs,recorded,recorded && ($(or $(PART),drill)))
	$(call control-plane-specs,recorded,recorded && ($(or $(PART),drill)))

# Drops operands from the conditions that decide verdicts, and lists those that no test misses.
MUTATED := ./harness/check/... ./harness/drill/internal/stored/... ./harness/drill/internal/lack/... ./harness/snapshot/...
REPLAY  := ./scenarios -test.run=^TestScenarios$$ -ginkgo.label-filter=replay -ginkgo.fail-fast
mutants:
	$(GO) run ./fixtures/internal/mutants $(SEED:%=-seed=%) $(COUNT:%=-count=%) -only='$(ONLY)' -then='$(REPLAY)' $(MUTATED)

# The image on which tests build real hosts. Without it those tests are skipped.
BASE_IMAGE := fixtures/debian/base-image.sh
base-image:
	$(BASE_IMAGE)

# Compile first, because a drill that is short of CPU is inconclusive. A new machine makes the base image meanwhile.
compile-tests:
	$(BASE_IMAGE) >/dev/null & $(COMPILE) list -test -deps -export ./... >/dev/null; status=$$?; wait; exit $$status
	$(COMPILE) test -c -vet=off -ldflags='-s -w' -o $(SUITE) ./scenarios
