# Runs the drills of firedrill.yaml for each pull request, and once a week.
name: firedrill

on:
  pull_request:
  schedule:
    - cron: "23 4 * * 1"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v7
      - uses: etcd-firedrill/firedrill/fixtures/ci@v1
        with:
          command: test
