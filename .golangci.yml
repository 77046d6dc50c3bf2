version: "2"
linters:
  default: none
  enable: [errcheck, errorlint, gocyclo, govet, ineffassign, misspell, nolintlint, revive, staticcheck, unconvert, unparam, unused, usetesting, whitespace]
  exclusions:
    rules:
      - {path: observe/tracer/, linters: [errcheck], text: '\.Close`'} # sockets and files that were only read
      - {path: _test\.go, linters: [gocyclo]}
  settings:
    gocyclo:
      min-complexity: 16 # allows 15 branches; a function without branches has complexity 1
    misspell:
      ignore-rules: [recieved, wnat] # deliberate typos in tests
    nolintlint:
      require-explanation: true
      require-specific: true
      allow-unused: false
    revive:
      rules:
        - name: exported
        - name: package-comments
        - name: context-as-argument
        - name: error-naming
        - name: indent-error-flow
formatters:
  enable: [gofmt, goimports]
  settings:
    goimports:
      local-prefixes: [github.com/mqlab/mqlab]
issues:
  max-issues-per-linter: 0
  max-same-issues: 0
