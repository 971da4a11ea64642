# yaml-language-server: $schema=firedrill.schema.json
# `firedrill test` runs these drills. The keys are flags of `firedrill run`, and paths begin at this file.

# The files of your nodes. `firedrill cluster import` copies them.
cluster: ./cluster
# The version in cluster/cluster.yaml. It is downloaded once, unless firedrill contains it.
etcd-version: nodes

# Each disaster strikes every host in turn. {victim} and {survivor} are the hosts of each drill.
victim: each

# Each disaster strikes again on the recovered hosts. That finds runbooks which work only once.
twice: true

# A hazard fails its drill: for example, a restore that reuses revisions, or backups that lie on one host.
strict: true
# The hazards that you accept, here or below a disaster. `firedrill explain NAME` describes one.
accept-hazard:
  - lease-terms-kept  # etcd itself resets the TTL of leases after a restore or an election

# `firedrill list` shows all disasters.
disasters:
  quorum-lost:
    runbook: runbooks/restore.sh
    arg: [/var/backups/etcd/latest.db]
    expect-loss: snapshot
    max-outage: 5m
    complication: [backup-damaged]

  member-lost:
    runbook: runbooks/replace-member.sh
    arg: ["{victim}", "{survivor}"]
    expect-loss: none
    max-outage: 30s
