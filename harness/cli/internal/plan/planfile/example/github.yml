# This workflow needs a copy of firedrill's source on GitHub, because neither a release nor the repository is published.
# Push your checkout of firedrill to a repository. Then set these here, in Settings > Secrets and variables > Actions:
#   the variable FIREDRILL_REPOSITORY   OWNER/NAME of the copy
#   the variable FIREDRILL_REF          optional: a tag or a full commit hash to pin
#   the secret FIREDRILL_TOKEN          if the copy is private: a token that can read it
# The runner needs Docker, and downloads Go, Go modules, Debian's image and Debian's packages.
#
# The workflow builds firedrill, and runs the drills of firedrill.yaml: for a pull request that changes the plan's files,
# once a week, and by hand. Do not make it a required check, because other pull requests would wait for it forever.
name: firedrill

on:
  pull_request:
    # Add any other runbook or file that your drills use. Paths start at the root of the repository.
    paths:
      - "firedrill.yaml"
      - "runbooks/**"
      - "cluster/**"
      - ".github/workflows/firedrill.yml"
  schedule:
    - cron: "23 4 * * 1"
  workflow_dispatch:

# A new push cancels the run that it supersedes.
concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: true

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - name: Check the settings
        env:
          SOURCE: ${{ vars.FIREDRILL_REPOSITORY }}
        run: |
          if [ -z "$SOURCE" ]; then
            echo "::error::Set the variable FIREDRILL_REPOSITORY to OWNER/NAME of your copy of firedrill's source."
            exit 1
          fi
      - uses: actions/checkout@v7
      - uses: actions/checkout@v7
        with:
          repository: ${{ vars.FIREDRILL_REPOSITORY }}
          ref: ${{ vars.FIREDRILL_REF }}
          token: ${{ secrets.FIREDRILL_TOKEN || github.token }}
          path: .firedrill
          persist-credentials: false
      - uses: actions/setup-go@v7
        with:
          go-version: "1.27" # the latest patch release; go.mod specifies the minimum version
          check-latest: true
          cache-dependency-path: .firedrill/go.sum
      # Move firedrill's source out of the checkout, because a drill copies the directory of its runbook.
      - name: Build firedrill
        run: |
          mv .firedrill "$RUNNER_TEMP/firedrill"
          make -C "$RUNNER_TEMP/firedrill" build
          echo "$RUNNER_TEMP/firedrill/bin" >>"$GITHUB_PATH"
      # To cancel a job, GitHub signals only the step's own process. With exec, that is firedrill, which then removes its hosts.
      - name: Run the drills
        id: drills
        working-directory: . # the directory of firedrill.yaml
        run: |
          mkdir "$RUNNER_TEMP/evidence" "$RUNNER_TEMP/results"
          exec firedrill test --out "$RUNNER_TEMP/evidence" --markdown "$GITHUB_STEP_SUMMARY" \
            --junit "$RUNNER_TEMP/results/firedrill.xml" --html "$RUNNER_TEMP/results/firedrill.html"
      # Only results are kept. Backups and data directories may contain secrets, and cannot be masked.
      - name: Archive the evidence
        if: always() && steps.drills.outcome != 'skipped'
        run: |
          cd "$RUNNER_TEMP"
          find evidence -type f \( -path '*/backups/*' -o ! \( -name '*.json' -o -name '*.jsonl' -o -name '*.txt' \
            -o -name '*.log' -o -name '*.html' -o -name '*.md' -o -name '*.xml' -o -name schedule.yaml \
            -o -name evidence.crc32c -o -name ledger.bin -o -name final.bin \) \) -delete
          tar --create --gzip --file results/evidence.tar.gz evidence
      - uses: actions/upload-artifact@v7
        if: always() && steps.drills.outcome != 'skipped'
        with:
          name: evidence
          path: ${{ runner.temp }}/results
