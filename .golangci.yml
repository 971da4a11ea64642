version: "2"

linters:
  default: none
  enable:
    - bodyclose
    - durationcheck
    - errcheck
    - errorlint
    - gocritic
    - govet
    - ineffassign
    - misspell
    - nolintlint
    - revive
    - staticcheck
    - unconvert
    - unparam
    - unused
    - usestdlibvars
    - wastedassign
  settings:
    errcheck:
      # Nobody can be told that telling did not work.
      exclude-functions: [fmt.Fprint, fmt.Fprintf, fmt.Fprintln]
    errorlint:
      asserts: true
      comparison: true
      errorf: true
    gocritic:
      disabled-checks: [ifElseChain, singleCaseSwitch]
    govet:
      enable: [copylocks, loopclosure, lostcancel, nilness, sortslice, unusedwrite, waitgroup]
    misspell:
      ignore-rules: [patronis]
    nolintlint:
      require-explanation: true
      require-specific: true
    staticcheck:
      # Specs read as they do in Ginkgo's own documentation.
      dot-import-whitelist: [github.com/onsi/ginkgo/v2, github.com/onsi/gomega]
    revive:
      rules:
        - name: blank-imports
        - name: context-as-argument
        - name: context-keys-type
        - name: dot-imports
          # Specs read as they do in Ginkgo's own documentation.
          exclude: ["TEST", "**/harness/internal/host/runtimetest/*.go"]
        - name: error-naming
        - name: error-return
        - name: error-strings
        - name: errorf
        - name: exported
          arguments: [disableStutteringCheck]
        - name: increment-decrement
        - name: indent-error-flow
        - name: package-comments
        - name: range
        - name: receiver-naming
        - name: redefines-builtin-id
        - name: superfluous-else
        - name: time-naming
        - name: unexported-return
        - name: unreachable-code
        - name: var-declaration

  exclusions:
    rules:
      # A deferred call cleans up after reading, or on a path that has its
      # error. What was written is closed where its error is returned.
      - linters: [errcheck]
        source: ^\s*defer\s
      - linters: [errcheck]
        path: _test\.go$
        source: \.Close\(\)
      # Debian 12 has age 1.1.1, which reads no post-quantum key. Existing archives have X25519 keys too.
      - linters: [staticcheck]
        text: SA1019.*GenerateX25519Identity

issues:
  max-issues-per-linter: 0
  max-same-issues: 0

formatters:
  enable: [gofmt, goimports]
  settings:
    goimports:
      local-prefixes: [github.com/etcd-firedrill/firedrill]
