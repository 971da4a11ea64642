# The tests. harness/README.md says what each target runs. fixtures/internal/shards finds the tests and runs them.

.PHONY: short test test-ci test-all test-starters soak recordings base-image other-programs

# `make lint` vets.
GOTEST := $(GO) test -count=1 -vet=off

KUBEBUILDER_ASSETS ?= $(CURDIR)/bin/kubernetes
WITH_KUBERNETES    := KUBEBUILDER_ASSETS='$(KUBEBUILDER_ASSETS)'

# SLOTS limits the clusters at a time. RESULTS names the results of an earlier run, to continue it after a change.
SHARDS = $(WITH_KUBERNETES) $(GO) run ./fixtures/internal/shards $(SLOTS:%=-slots=%) $(RESULTS:%=-results=%)

short: compile-tests
	$(SHARDS) plain

test: compile-tests
	$(SHARDS) -fresh plain smoke

# What CI runs after `make test`.
test-ci: compile-tests kubernetes
	$(SHARDS) -fresh core kubernetes

# SHARD names shards or groups of them, as in SHARD='live-2 race'.
# PART selects drills of ./scenarios by their labels instead, as in PART=talos or PART='control && container'.
ifdef PART
test-all: compile-tests
	$(SHARDS) -specs='$(PART)'
else
test-all: compile-tests kubernetes other-programs
	$(SHARDS) $(SHARD)
endif

# Every case runs live on each of its kinds of host.
soak: export FIREDRILL_REQUIRE ?= processes,container,kubernetes
soak: compile-tests kubernetes
	$(SHARDS) $(or $(SHARD:%=soak-%),soak)

# Every row of harness/cli/testdata/starters/matrix.txt. Run it after a change to recovery/starter.
test-starters: kubernetes
	$(WITH_KUBERNETES) FIREDRILL_TEST_NEEDS=all $(GOTEST) -v -timeout 3h -run ByStarterRunbooks ./harness/cli -all-starters

# Renews the recordings that PART selects. There is no default, because each renewed file stays in the history.
recordings: $(if $(PART),compile-tests)
	@test -n '$(PART)' || { echo "make recordings needs the cases that a change affects, as in PART=talos or PART=unrecorded" >&2; exit 1; }
	$(SHARDS) -record -specs='recorded && ($(PART))'

# The image on which tests build real hosts. Without it those tests are skipped.
BASE_IMAGE := bin/base-image
.PHONY: $(BASE_IMAGE)
$(BASE_IMAGE):
	$(COMPILE) build -buildvcs=false -o $@ ./fixtures/debian/baseimage
base-image: $(BASE_IMAGE)
	$(BASE_IMAGE)

# Compile first, because a drill that is short of CPU is inconclusive. A new machine makes the base image meanwhile.
.PHONY: compile-tests
compile-tests: $(BASE_IMAGE)
	$(BASE_IMAGE) >/dev/null & $(COMPILE) list -test -deps -export ./... >/dev/null; status=$$?; wait; exit $$status

other-programs:
	$(COMPILE) build -C fixtures/versitygw -o /dev/null github.com/versity/versitygw/cmd/versitygw
	$(COMPILE) build -C fixtures/etcd35 go.etcd.io/etcd/server/v3 go.etcd.io/etcd/etcdctl/v3 go.etcd.io/etcd/etcdutl/v3
