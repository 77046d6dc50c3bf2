name: corpus
on:
  schedule:
    - cron: "30 1 * * *"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  corpus:
    runs-on: ubuntu-latest
    timeout-minutes: 300
    strategy:
      fail-fast: false
      matrix:
        folder:
          - billing
          - jobs
          - queues
          - saga
          - rights
          - clocks
          - accounts
          - large
          - masks
          - batches
          - chains
          - closed
          - kinds
          - findings
          - forks
          - arrival
          - blind
          - speed
          - steps
          - stock
          - topics
          - lasting
          - cycles
          - twins
          - web
        include:
          - folder: generated
            arguments: -generate ${{ github.run_id }} # a new seed each night
    steps:
      - uses: actions/checkout@v6
      # The tests take MongoDB and RabbitMQ 4 from conda-forge.
      - run: docker run --rm --entrypoint cat mambaorg/micromamba:2.3.2 /bin/micromamba >~/micromamba && chmod +x ~/micromamba
      # The container's user does not own the checkout, so the cases run in a copy.
      - run: >-
          docker run --rm --init --privileged --env CGO_ENABLED=0 --volume "$PWD:/checkout:ro" --volume ~/cases:/cases
          --volume ~/micromamba:/usr/local/bin/micromamba:ro golang:1.26-bookworm
          bash -c 'cp -R /checkout /clone && cd /clone && scripts/install-brokers.sh &&
          go run ./cmd/mqlab/internal/corpus -keep /cases ${{ matrix.arguments || matrix.folder }}'
      - if: failure()
        run: sudo tar -czf cases.tar.gz -C ~ cases
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.folder }}
          path: cases.tar.gz
