#!/bin/sh
# dcos-3-task-crash: the only member's process crashes and is restarted in place
#
# based on DC/OS: Troubleshooting etcd, Scenario 3, the task crashes but the agent remains healthy
#
# Written by firedrill from the scenario's own steps, for a cluster of m1. Adapt it, then test it:
#
#     firedrill run dcos-3-task-crash --runbook ./FILE --allow-unsafe-runbook
#
# Substitutes for the source document's dependencies:
# - the DC/OS agent that restarts the task: replaced by firedrill's host agent, which restarts etcd
#   when it exits
#
# shellcheck disable=SC2016,SC2154 # quoted text is expanded on the hosts; firedrill sets the addresses
set -eu

# This scenario has no manual steps: the hosts restart etcd automatically. Add your own steps here.
