# RocketMQ's name server and broker for labs, in one container:
# docker-compose -f compose/rocketmq/compose.yml up, then
# mqlab run 'rocketmq/*' --broker rocketmq://127.0.0.1:9876
# The container provider also reads this file. Rely only on Java and the jars, which are in
# both the official image and the image from scripts/images.sh. The latter also has a
# class-data archive for a faster start.
version: "3.8"
services:
  rocketmq:
    image: ${MQLAB_IMAGE_ROCKETMQ:-apache/rocketmq:5.5.0@sha256:7e8f6c9dbd9df742ed26ba69c00d4ad69e2f86a56f3ca7782ff8144dd0798132}
    entrypoint: ["/bin/sh", "-ec"]
    command:
      - |
        flags="-XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData -XX:+ExitOnOutOfMemoryError -Dtls.server.mode=disabled -Duser.home=/tmp -Drocketmq.home.dir=/tmp $$MQLAB_JAVA_OPTS"
        [ ! -e /opt/mqlab/rocketmq.jsa ] || flags="$$flags -XX:SharedArchiveFile=/opt/mqlab/rocketmq.jsa"
        lib="$$(echo /home/rocketmq/rocketmq-*/lib)/*"
        for conf in namesrv broker; do
          # Keep an existing file, in which the broker saves runtime changes.
          [ -e /tmp/$$conf.conf ] || sed -e "s/[$$]{PORT}/$$PORT/" -e "s/[$$]{BROKER_PORT}/$$BROKER_PORT/" -e "s/[$$]{HA_PORT}/$$((BROKER_PORT + 1))/" -e 's,[$$]{DATA},/tmp/data,' \
            -e "s/^brokerIP1=.*/brokerIP1=$$HOST/" -e "s/^bindAddress=.*/bindAddress=0.0.0.0/" /mqlab/$$conf.conf >/tmp/$$conf.conf
        done
        java -Xms32m -Xmx96m $$flags -cp "$$lib" org.apache.rocketmq.namesrv.NamesrvStartup -c /tmp/namesrv.conf &
        exec java -Xms64m -Xmx256m -XX:MaxDirectMemorySize=256m -Drocketmq.broker.rebalance.lockMaxLiveTime=5000 $$flags -cp "$$lib" org.apache.rocketmq.broker.BrokerStartup -c /tmp/broker.conf
    environment:
      HOST: ${MQLAB_HOST:-127.0.0.1}
      PORT: ${MQLAB_PORT:-9876}
      BROKER_PORT: ${MQLAB_BROKER_PORT:-10911}
      MQLAB_JAVA_OPTS: ${MQLAB_JAVA_OPTS:-}
    volumes:
      - ./namesrv.conf:/mqlab/namesrv.conf:ro
      - ./broker.conf:/mqlab/broker.conf:ro
    ports:
      # Use the same ports inside and outside, so that the advertised address works.
      - "${MQLAB_HOST:-127.0.0.1}:${MQLAB_PORT:-9876}:${MQLAB_PORT:-9876}"
      - "${MQLAB_HOST:-127.0.0.1}:${MQLAB_BROKER_PORT:-10911}:${MQLAB_BROKER_PORT:-10911}"
    healthcheck:
      test: ["CMD", "bash", "-c", "</dev/tcp/127.0.0.1/$$PORT && </dev/tcp/127.0.0.1/$$BROKER_PORT"]
      interval: 5s
      timeout: 5s
      retries: 30
      start_period: 15s
