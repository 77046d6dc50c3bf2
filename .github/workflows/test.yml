name: test
on:
  push:
  pull_request:
  schedule:
    - cron: "30 3 * * *"
permissions:
  contents: read
jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: ${{ github.event_name == 'schedule' && 300 || 90 }}
    steps:
      - uses: actions/checkout@v6
      - uses: actions/cache@v5
        with:
          path: ~/kept
          key: mqlab-${{ hashFiles('go.sum', 'scripts/*.sh', 'compose/*/pom.xml', 'cmd/mqlab/internal/corpus/testdata/requirements.txt') }}
          restore-keys: mqlab-
      # The tests take MongoDB and RabbitMQ 4 from conda-forge.
      - run: docker run --rm --entrypoint cat mambaorg/micromamba:2.3.2 /bin/micromamba >~/micromamba && chmod +x ~/micromamba
      # A job's own container would get the runner's engine. This container starts a private engine.
      # Its user does not own the checkout, so the tests run in a copy.
      - run: >-
          docker run --rm --init --privileged --cgroupns host --env CI --env MQLAB_TEST --volume /tmp
          --volume "$PWD:/checkout:ro" --volume ~/kept/cache:/root/.cache --volume ~/kept/maven:/root/.m2
          --volume ~/kept/modules:/go/pkg/mod --volume ~/micromamba:/usr/local/bin/micromamba:ro golang:1.26-bookworm
          bash -c 'cp -R /checkout /clone && exec /clone/.ci/run'
        env:
          MQLAB_TEST: ${{ github.event_name == 'schedule' && 'full' || '' }}
      - run: sudo rm -rf ~/kept/cache/mqlab/engine && sudo chown -R "$USER" ~/kept
  arm64:
    runs-on: ubuntu-24.04-arm
    timeout-minutes: 30
    env:
      CGO_ENABLED: "0"
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-go@v6
        with:
          go-version-file: go.mod
      - run: sudo apt-get update -qq && sudo apt-get install -qq musl-tools python3-pika
      - run: go test ./gate/...
      - run: go install ./cmd/mqlab && scripts/example.sh docs/examples/shop/consumer.py
  macos:
    runs-on: macos-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-go@v6
        with:
          go-version-file: go.mod
      - run: go vet ./... && go install ./cmd/mqlab
      - run: mqlab doctor && mqlab run rabbitmq/consumer-crash --broker simulated
