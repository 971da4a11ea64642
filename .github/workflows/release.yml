# A tag such as v1.2.3 becomes a release: its files, the container image, and the tag v1, by which pipelines name the
# action and the GitLab job of fixtures/ci.
name: release

on:
  push:
    tags: ["v[0-9]+.[0-9]+.[0-9]+"]

permissions:
  contents: write
  packages: write

jobs:
  release:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    env:
      GH_TOKEN: ${{ github.token }}
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v7
        with:
          go-version: "1.27" # go.mod names the oldest that works, and a release has the newest patches
          check-latest: true
      - run: echo "$GH_TOKEN" | docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin
      - run: sudo apt-get update && sudo apt-get install -y debian-archive-keyring # for the BusyBox of the image
      - run: make publish
      - run: git push --force origin "HEAD:refs/tags/${GITHUB_REF_NAME%%.*}"
