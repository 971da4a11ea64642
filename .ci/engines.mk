# Drills on Docker and Podman in a virtual machine, outside CI and test-all. fixtures/engines/README.md lists the variables.

.PHONY: test-engines

test-engines: $(if $(FIREDRILL),,build)
	fixtures/engines/test.sh
