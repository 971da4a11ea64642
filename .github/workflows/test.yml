# Every commit gets .ci/run, and main gets make test-all and make soak every night.
name: test

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    strategy:
      fail-fast: false
      matrix:
        tier: ${{ fromJSON((github.event_name == 'schedule' || github.event_name == 'workflow_dispatch') && '["all", "soak"]' || '[""]') }}
    env:
      TIER: ${{ matrix.tier }}
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # the test of an upgrade builds a release
      - uses: actions/setup-go@v7
        with:
          go-version: "1.27"
          check-latest: true # fixtures/controlplane needs a recent patch
          cache: false # the tests run as root, whose caches it would not keep
      # Disks that can fail and the Kubernetes node need root. Ubuntu has no Debian mirror, so real hosts are built on
      # firedrill's default base image here, which is pulled.
      - run: sudo env "PATH=$PATH" CI=true .ci/run "$TIER"
