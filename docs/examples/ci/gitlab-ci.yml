# A job for .gitlab-ci.yml. Set the variable MQLAB_REPOSITORY to the git URL of your copy of mqlab.
crash:
  image: golang:1.26-bookworm
  timeout: 30 minutes
  parallel: 2
  variables:
    XDG_CACHE_HOME: $CI_PROJECT_DIR/.cache # brokers and Go's build cache
  cache: {key: mqlab, paths: [.cache], when: always}
  before_script:
    - apt-get update -q && apt-get install -q -y --no-install-recommends rabbitmq-server openjdk-17-jdk-headless maven python3-venv
    - git clone -q --depth 1 "$MQLAB_REPOSITORY" /tmp/mqlab
    - go build -C /tmp/mqlab -o /usr/local/bin/mqlab ./cmd/mqlab
    - mqlab broker install rabbitmq kafka
    - python3 -m venv /tmp/venv && . /tmp/venv/bin/activate && pip install -r requirements.txt
  script:
    - mqlab test --broker native --shard "$CI_NODE_INDEX/$CI_NODE_TOTAL" --junit junit.xml
  artifacts:
    when: always
    reports:
      junit: junit.xml
