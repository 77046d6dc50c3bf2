# One RabbitMQ for labs: docker-compose -f compose/rabbitmq/compose.yml up, then
# mqlab run 'rabbitmq/*' --broker 'amqp://guest:guest@127.0.0.1:5672/?management=http%3A%2F%2F127.0.0.1%3A15672'
# The container provider also reads this file. The file must work with both the official image
# and the image from scripts/images.sh.
version: "3.8"
services:
  rabbitmq:
    image: ${MQLAB_IMAGE_RABBITMQ:-rabbitmq:4.1.4-management@sha256:294b01e1796a8acede4619f32a1c394fae1f8021e57986ea01aad38dc2a4f502}
    entrypoint: ["/bin/sh", "-ec"]
    command:
      - |
        sed -e 's/127\.0\.0\.1/0.0.0.0/' -e "s/[$$]{AMQP_PORT}/$$PORT/" -e "s/[$$]{ADMIN_PORT}/$$ADMIN_PORT/" /mqlab/rabbitmq.conf >/tmp/rabbitmq.conf
        exec rabbitmq-server -noinput
    environment:
      PORT: ${MQLAB_PORT:-5672}
      ADMIN_PORT: ${MQLAB_ADMIN_PORT:-15672}
      HOME: /tmp
      LANG: C.UTF-8
      RABBITMQ_NODENAME: mqlab@localhost
      RABBITMQ_CONF_ENV_FILE: /dev/null
      RABBITMQ_CONFIG_FILE: /tmp/rabbitmq
      RABBITMQ_MNESIA_BASE: /tmp/data
      RABBITMQ_LOG_BASE: /tmp/log
      RABBITMQ_ENABLED_PLUGINS_FILE: /mqlab/enabled_plugins
      RABBITMQ_PID_FILE: /tmp/rabbitmq.pid
      # The default, none, makes a start two to three times as long.
      RABBITMQ_SCHEDULER_BUSY_WAIT_THRESHOLD: short
      RABBITMQ_ALLOW_INPUT: "1"
      RABBITMQ_LOG: -color
      # Loading a module waits for every thread, so use 1 file I/O thread instead of 10.
      # quorum_tick_interval is the refresh interval of a quorum queue's counters, in ms.
      RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS: "+S 2:2 +SDcpu 1:1 +SDio 1 -rabbit quorum_tick_interval 100"
    volumes:
      - ./rabbitmq.conf:/mqlab/rabbitmq.conf:ro
      - ./enabled_plugins:/mqlab/enabled_plugins:ro
    ports:
      - "${MQLAB_HOST:-127.0.0.1}:${MQLAB_PORT:-5672}:${MQLAB_PORT:-5672}"
      - "${MQLAB_HOST:-127.0.0.1}:${MQLAB_ADMIN_PORT:-15672}:${MQLAB_ADMIN_PORT:-15672}"
    healthcheck:
      test: ["CMD", "bash", "-c", "</dev/tcp/127.0.0.1/$$PORT && </dev/tcp/127.0.0.1/$$ADMIN_PORT"]
      interval: 5s
      timeout: 5s
      retries: 20
      start_period: 10s
