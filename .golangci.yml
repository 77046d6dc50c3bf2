version: "2"
linters:
  default: none
  enable: [depguard, errcheck, errorlint, gocyclo, govet, ineffassign, misspell, nolintlint, revive, staticcheck, unconvert, unparam, unused, usetesting, whitespace]
  exclusions:
    rules:
      - {path: gate/tracer/, linters: [errcheck], text: '\.Close`'} # sockets and files that were only read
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
    depguard:
      # The import graph; cmd/mqlab/imports_test.go checks the same without a linter.
      rules:
        leaves:
          files: ["**/gate/*.go", "**/expected/*.go", "**/brokers/*.go", "**/brokers/process/*.go", "!**/*_test.go"]
          list-mode: strict
          allow: [$gostd]
          deny:
            - {pkg: github.com/mqlab/mqlab, desc: "gate, brokers and expected are leaves"}
        labs:
          files: ["**/labs/*.go", "!**/*_test.go"]
          list-mode: strict
          allow: [$gostd, github.com/mqlab/mqlab/gate, github.com/mqlab/mqlab/brokers$, github.com/mqlab/mqlab/brokers/process, github.com/mqlab/mqlab/labs/source, github.com/google/jsonschema-go]
        source:
          files: ["**/labs/source/*.go", "!**/*_test.go"]
          list-mode: strict
          allow: [$gostd, github.com/mqlab/mqlab/gate, github.com/goccy/go-yaml]
        evidence:
          files: ["**/labs/evidence/*.go", "!**/*_test.go"]
          list-mode: strict
          allow: [$gostd, github.com/mqlab/mqlab/labs$, github.com/mqlab/mqlab/labs/source, github.com/mqlab/mqlab/brokers$, github.com/google/jsonschema-go]
        runner:
          files: ["**/labs/runner/*.go", "!**/*_test.go"]
          list-mode: strict
          allow: [$gostd, github.com/mqlab/mqlab/labs$, github.com/mqlab/mqlab/labs/evidence, github.com/mqlab/mqlab/gate, github.com/mqlab/mqlab/brokers$, github.com/mqlab/mqlab/brokers/process]
        assert:
          files: ["**/assert/*.go", "!**/*_test.go"]
          list-mode: strict
          allow: [$gostd, github.com/mqlab/mqlab/labs$, github.com/mqlab/mqlab/labs/evidence, github.com/mqlab/mqlab/labs/source, github.com/mqlab/mqlab/expected, github.com/google/jsonschema-go]
        rabbitmq:
          files: ["**/brokers/rabbitmq/*.go", "!**/*_test.go"]
          list-mode: strict
          allow: [$gostd, github.com/mqlab/mqlab/brokers$, github.com/rabbitmq/amqp091-go]
        kafka:
          files: ["**/brokers/kafka/*.go", "!**/*_test.go"]
          list-mode: strict
          allow: [$gostd, github.com/mqlab/mqlab/brokers$, github.com/mqlab/mqlab/brokers/wire/kafka, github.com/twmb/franz-go]
        taps:
          files: ["**/brokers/*/tap/*.go", "!**/brokers/kafka/tap/*.go", "!**/*_test.go"]
          list-mode: strict
          allow: [$gostd, github.com/mqlab/mqlab/gate/wire$, github.com/mqlab/mqlab/brokers/wire]
        tap-kafka:
          files: ["**/brokers/kafka/tap/*.go", "!**/*_test.go"]
          list-mode: strict
          allow: [$gostd, github.com/mqlab/mqlab/gate/wire$, github.com/mqlab/mqlab/brokers/wire/kafka, github.com/twmb/franz-go, github.com/xdg-go/scram]
        standin:
          files: ["**/brokers/standin/*.go", "!**/*_test.go"]
          list-mode: strict
          allow: [$gostd]
        standin-own:
          files: ["**/brokers/standin/amqp/*.go", "**/brokers/standin/remoting/*.go", "!**/*_test.go"]
          list-mode: strict
          allow: [$gostd, github.com/mqlab/mqlab/brokers/standin$, github.com/mqlab/mqlab/brokers/wire]
        standin-kafka:
          files: ["**/brokers/standin/kafka/*.go", "!**/*_test.go"]
          list-mode: strict
          allow: [$gostd, github.com/mqlab/mqlab/brokers/standin$, github.com/twmb/franz-go]
        standin-pulsar:
          files: ["**/brokers/standin/pulsar/*.go", "!**/*_test.go"]
          list-mode: strict
          allow: [$gostd, github.com/mqlab/mqlab/brokers/standin$, github.com/mqlab/mqlab/brokers/wire/pulsar]
        wire:
          files: ["**/brokers/wire/*/*.go", "!**/brokers/wire/kafka/*.go", "!**/brokers/wire/pulsar/*.go", "!**/brokers/wire/remoting/*.go", "!**/*_test.go"]
          list-mode: strict
          allow: [$gostd]
        wire-kafka:
          files: ["**/brokers/wire/kafka/*.go", "!**/*_test.go"]
          list-mode: strict
          allow: [$gostd, github.com/twmb/franz-go]
        wire-remoting:
          files: ["**/brokers/wire/remoting/*.go", "!**/*_test.go"]
          list-mode: strict
          allow: [$gostd, github.com/klauspost/compress/zstd, github.com/pierrec/lz4/v4]
        wire-pulsar:
          files: ["**/brokers/wire/pulsar/*.go", "!**/*_test.go"]
          list-mode: strict
          allow: [$gostd, google.golang.org/protobuf/encoding/protowire, github.com/klauspost/compress, github.com/pierrec/lz4/v4]
        pulsar:
          files: ["**/brokers/pulsar/*.go", "!**/*_test.go"]
          list-mode: strict
          allow: [$gostd, github.com/mqlab/mqlab/brokers$, github.com/mqlab/mqlab/brokers/wire/pulsar, github.com/apache/pulsar-client-go, github.com/prometheus/client_golang]
        rocketmq:
          files: ["**/brokers/rocketmq/*.go", "!**/*_test.go"]
          list-mode: strict
          allow: [$gostd, github.com/mqlab/mqlab/brokers$, github.com/mqlab/mqlab/brokers/wire/remoting, github.com/apache/rocketmq-client-go/v2]
        compose:
          files: ["**/compose/*.go", "!**/*_test.go"]
          list-mode: strict
          allow: [$gostd, github.com/mqlab/mqlab/brokers$, github.com/mqlab/mqlab/brokers/standin$]
        container:
          files: ["**/compose/container/*.go", "!**/*_test.go"]
          list-mode: strict
          allow: [$gostd, github.com/mqlab/mqlab/compose$, github.com/mqlab/mqlab/brokers$, github.com/mqlab/mqlab/brokers/process, github.com/goccy/go-yaml, github.com/testcontainers/testcontainers-go, github.com/moby/moby, github.com/containerd/errdefs, github.com/compose-spec/compose-go/v2/format, github.com/compose-spec/compose-go/v2/template, github.com/compose-spec/compose-go/v2/types, github.com/distribution/reference, github.com/magiconair/properties]
        native:
          files: ["**/compose/native/*.go", "!**/*_test.go"]
          list-mode: strict
          allow: [$gostd, github.com/mqlab/mqlab/compose$, github.com/mqlab/mqlab/brokers$, github.com/mqlab/mqlab/brokers/process, github.com/mqlab/mqlab/brokers/standin$, github.com/shirou/gopsutil]
        databases:
          files: ["**/compose/database/*.go", "!**/*_test.go"]
          list-mode: strict
          allow: [$gostd, github.com/mqlab/mqlab/brokers$, github.com/mqlab/mqlab/brokers/process, github.com/redis/go-redis/v9, github.com/alicebob/miniredis/v2, github.com/jackc/pgx/v5]
        compose-products:
          files: ["**/compose/rabbitmq/*.go", "**/compose/kafka/*.go", "**/compose/rocketmq/*.go", "**/compose/pulsar/*.go", "!**/*_test.go"]
          list-mode: strict
          allow: [$gostd, github.com/mqlab/mqlab/compose$, github.com/mqlab/mqlab/compose/native, github.com/mqlab/mqlab/brokers$, github.com/mqlab/mqlab/brokers/standin, github.com/mqlab/mqlab/brokers/wire]
        reaper:
          files: ["**/compose/reaper/*.go"]
          list-mode: strict
          allow: [$gostd]
        role:
          files: ["**/cmd/mqlab/role/**/*.go", "!**/*_test.go"]
          list-mode: strict
          allow: [$gostd, github.com/mqlab/mqlab/labs, github.com/mqlab/mqlab/gate, github.com/mqlab/mqlab/brokers$, github.com/mqlab/mqlab/brokers/process, github.com/mqlab/mqlab/cmd/mqlab/role, github.com/mqlab/mqlab/cmd/mqlab/consumertest/launch, modernc.org/sqlite, github.com/jackc/pgx/v5, github.com/redis/go-redis/v9]
        timeline:
          files: ["**/cmd/mqlab/timeline/*.go", "!**/*_test.go"]
          list-mode: strict
          allow: [$gostd, github.com/mqlab/mqlab/labs$, github.com/mqlab/mqlab/labs/evidence, github.com/mqlab/mqlab/labs/source, github.com/mqlab/mqlab/gate, github.com/mqlab/mqlab/brokers$, github.com/mattn/go-runewidth, golang.org/x/term]
        page:
          files: ["**/cmd/mqlab/page/*.go", "!**/*_test.go"]
          list-mode: strict
          allow: [$gostd, github.com/mqlab/mqlab/assert, github.com/mqlab/mqlab/brokers$, github.com/mqlab/mqlab/labs$, github.com/mqlab/mqlab/labs/evidence, github.com/mqlab/mqlab/labs/source, github.com/mqlab/mqlab/cmd/mqlab/report, github.com/mqlab/mqlab/cmd/mqlab/secret, github.com/mqlab/mqlab/cmd/mqlab/timeline]
        secret:
          files: ["**/cmd/mqlab/secret/*.go", "!**/*_test.go"]
          list-mode: strict
          allow: [$gostd, github.com/mqlab/mqlab/labs$, github.com/mqlab/mqlab/gate/moment]
        report:
          files: ["**/cmd/mqlab/report/*.go", "!**/*_test.go"]
          list-mode: strict
          allow: [$gostd, github.com/mqlab/mqlab/assert, github.com/mqlab/mqlab/brokers$, github.com/mqlab/mqlab/labs/evidence, github.com/mqlab/mqlab/labs/source, github.com/google/jsonschema-go]
        consumertest:
          files: ["**/cmd/mqlab/consumertest/*.go", "**/cmd/mqlab/consumertest/launch/*.go", "!**/*_test.go"]
          list-mode: strict
          allow: [$gostd, github.com/mqlab/mqlab/labs$, github.com/mqlab/mqlab/labs/evidence, github.com/mqlab/mqlab/labs/source, github.com/mqlab/mqlab/assert, github.com/mqlab/mqlab/gate, github.com/mqlab/mqlab/brokers$, github.com/mqlab/mqlab/brokers/process, github.com/mqlab/mqlab/cmd/mqlab/report, github.com/mqlab/mqlab/cmd/mqlab/role/probe, github.com/mqlab/mqlab/cmd/mqlab/consumertest, software.sslmate.com/src/go-pkcs12]
        helptext:
          files: ["**/cmd/mqlab/helptext/*.go", "!**/*_test.go"]
          list-mode: strict
          allow: [$gostd, github.com/mqlab/mqlab/labs$, github.com/mqlab/mqlab/gate, github.com/mqlab/mqlab/assert, github.com/mqlab/mqlab/brokers$, github.com/mqlab/mqlab/compose$]
        interactive:
          files: ["**/cmd/mqlab/interactive/*.go", "!**/*_test.go"]
          list-mode: strict
          allow: [$gostd, github.com/mqlab/mqlab/labs, golang.org/x/term]
        fences:
          files: ["**/cmd/mqlab/*.go"]
          list-mode: lax
          deny:
            - {pkg: github.com/rabbitmq/amqp091-go, desc: "a broker's client belongs in its driver"}
            - {pkg: github.com/twmb/franz-go, desc: "a broker's client belongs in its driver"}
            - {pkg: github.com/apache/pulsar-client-go, desc: "a broker's client belongs in its driver"}
            - {pkg: github.com/apache/rocketmq-client-go, desc: "a broker's client belongs in its driver"}
            - {pkg: github.com/testcontainers, desc: "containers belong in compose/container"}
            - {pkg: github.com/moby/moby, desc: "containers belong in compose/container"}
            - {pkg: github.com/jackc/pgx, desc: "databases belong in the roles"}
            - {pkg: github.com/redis/go-redis, desc: "databases belong in the roles"}
            - {pkg: modernc.org/sqlite, desc: "SQLite belongs in the roles"}
            - {pkg: github.com/goccy/go-yaml, desc: "YAML belongs in labs/source"}
formatters:
  enable: [gofmt, goimports]
  settings:
    goimports:
      local-prefixes: [github.com/mqlab/mqlab]
issues:
  max-issues-per-linter: 0
  max-same-issues: 0
