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
    container: golang:1.26-bookworm
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v4
      - uses: actions/cache@v4
        with:
          path: |
            ~/.cache/mqlab
            ~/.m2/repository
            ~/.cache/go-build
            /go/pkg/mod
          key: mqlab-${{ hashFiles('go.sum', 'scripts/*.sh', 'compose/*/pom.xml') }}
          restore-keys: mqlab-
      - run: bash .ci/run
        env:
          CI: "true"
          MQLAB_TEST: ${{ github.event_name == 'schedule' && 'full' || '' }}
