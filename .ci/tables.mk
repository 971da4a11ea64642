# The measured tables of the manual. Make them on a quiet machine, from a commit without changes.
#
# Each batch of drills leaves a file in the commit's directory, so a target that was stopped goes on with the next batch.

.PHONY: manual catalogue versions interruptions policy-sample

TABLES := bin/tables/$(shell git rev-parse --short HEAD 2>/dev/null)
REFERENCE := cmd/firedrill/manual/reference

# Drills at a time. One on processes gets a core, and one on containers gets two. Interrupted drills have light traffic.
CORES = $(shell nproc)
PARALLEL = $(CORES)
$(TABLES)/catalogue/container/%.json: PARALLEL = $$((($(CORES) + 1) / 2))
$(TABLES)/interruptions/%.json: PARALLEL = $$((2 * $(CORES)))

# $(call drills,ARGUMENTS) runs drills, and writes their reports to the target. Drills that did not pass count too. Only a
# failure of firedrill itself (exit code 3) stops it.
define drills
@mkdir -p $(@D)
bin/firedrill run $(1) --parallel $(PARALLEL) --json --out $(TABLES)/runs >$@.part || [ $$? -lt 3 ]
mv $@.part $@
endef

# Every scenario REPEAT times, on each of RUNTIMES. A batch is one round on one runtime.
REPEAT ?= 1
RUNTIMES ?= container
ROUNDS := $(foreach round,$(shell seq $(REPEAT)),$(RUNTIMES:%=%/$(round)))
catalogue: $(ROUNDS:%=$(TABLES)/catalogue/%.json)
	bin/firedrill catalogue --write $(REFERENCE)/scenarios.md $^
$(TABLES)/catalogue/%.json: | build
	$(call drills,--all --runtime $(*D))

# Every scenario on each release, and the upgrades from each to the next.
VERSIONS ?= 3.5.36 3.6.17 3.7.4
UPGRADES := $(filter-out %/,$(join $(VERSIONS:%=%/),$(wordlist 2,$(words $(VERSIONS)),$(VERSIONS))))
versions: $(VERSIONS:%=$(TABLES)/versions/%.json) $(UPGRADES:%=$(TABLES)/upgrades/%.json)
	bin/firedrill report versions --write $(REFERENCE)/versions.md $^
$(TABLES)/versions/%.json: | build bin/etcd-%/etcdutl
	$(call drills,--all --etcd-bin bin/etcd-$*)
$(TABLES)/upgrades/%.json: | build $(VERSIONS:%=bin/etcd-%/etcdutl)
	$(call drills,etcd-upgrade-member-lost etcd-upgrade-quorum-lost etcd-downgrade --etcd-bin bin/etcd-$(*D) --etcd-bin bin/etcd-$(*F))
$(VERSIONS:%=bin/etcd-%/etcdutl): bin/etcd-%/etcdutl:
	$(MAKE) etcd VERSION=$*

# Every interruption of each procedure, in one scenario that has it. Only outcomes count here, so the traffic is light.
PROCEDURES ?= dcos-1-install-failure dcos-2-scale-up-crash dcos-4-quorum-loss etcd-member-corrupt etcd-member-replace \
	etcd-new-addresses etcd-partition-minority etcd-power-cut etcd-slow-disk etcd-snapshot-restore etcd-space-quota \
	k3s-cluster-reset kubeadm-certificates-expired kubeadm-force-new-cluster openshift-disk-full openshift-manual-restore \
	openshift-quorum-restore rancher-sole-survivor rke-restore-new-nodes talos-quorum-restorable talos-recover-snapshot
interruptions: $(PROCEDURES:%=$(TABLES)/interruptions/%.json)
	bin/firedrill report interruptions --write $(REFERENCE)/interruptions.md $^
$(TABLES)/interruptions/%.json: | build
	$(call drills,$* --interrupt every-step --runtime process --rate 30 --writers 2 --within 45s)

# The sample of a snapshot policy. Only a sweep that passed replaces it.
policy-sample: build
	@mkdir -p $(TABLES)
	bin/firedrill policy fixtures/policies/nightly.yaml --runtime process --out $(TABLES)/nightly-$$(date +%s) \
		--procedures etcd-snapshot-restore --repeat 3 --sizes 4MiB,16MiB,64MiB --time-scale 17280 --rate 40 \
		--html $(TABLES)/nightly.html --markdown $(TABLES)/nightly.md
	cp $(TABLES)/nightly.html $(TABLES)/nightly.md reports/testdata

# The pages on flags, keys, checks and causes. They come from the code and need no drill. `make test` fails if one is out of date.
manual:
	$(GOTEST) -run '^TestReference' ./harness/internal/layout ./harness/internal/chaos/schedule
	$(GOTEST) -run '^TestReference' ./reports/internal/checkdoc ./harness/cli -update
