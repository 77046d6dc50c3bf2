# One Kafka node for labs: docker-compose -f compose/kafka/compose.yml up, then
# mqlab run 'kafka/*' --broker kafka://127.0.0.1:9092
# The container provider also reads this file. Rely only on Java and the jars, which are in
# both the official image and the image from scripts/images.sh. The latter also has a
# class-data archive and a formatted store for a faster start.
version: "3.8"
services:
  kafka:
    image: ${MQLAB_IMAGE_KAFKA:-apache/kafka:4.3.1@sha256:77e3df9054047a88b520d0cc46e16696d3b22022e1d580aeccd2632df6532837}
    entrypoint: ["/bin/sh", "-ec"]
    command:
      - |
        flags="-Xms32m -Xmx160m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData -XX:+ExitOnOutOfMemoryError -Dorg.slf4j.simpleLogger.defaultLogLevel=warn $$MQLAB_JAVA_OPTS"
        [ ! -e /opt/mqlab/kafka.jsa ] || flags="$$flags -XX:SharedArchiveFile=/opt/mqlab/kafka.jsa"
        sed -e "s/[$$]{PORT}/$$PORT/" -e "s/[$$]{CONTROLLER_PORT}/$$((PORT - 1))/" -e 's,[$$]{DATA},/tmp/data,' \
          -e "s,^listeners=PLAINTEXT://127.0.0.1,listeners=PLAINTEXT://0.0.0.0," -e "s,^advertised.listeners=PLAINTEXT://127.0.0.1,advertised.listeners=PLAINTEXT://$$HOST," /mqlab/server.properties >/tmp/server.properties
        [ -e /tmp/data/meta.properties ] || [ ! -e /opt/mqlab/formatted ] || cp -r /opt/mqlab/formatted /tmp/data
        if [ ! -e /tmp/data/meta.properties ]; then
          java $$flags -cp '/opt/kafka/libs/*' kafka.tools.StorageTool format -t MkU3OEVBNTcwNTJENDM2Qg -c /tmp/server.properties
          cp -r /tmp/data /tmp/formatted
        fi
        exec java $$flags -cp '/opt/kafka/libs/*' kafka.Kafka /tmp/server.properties
    environment:
      HOST: ${MQLAB_HOST:-127.0.0.1}
      PORT: ${MQLAB_PORT:-9092}
      MQLAB_JAVA_OPTS: ${MQLAB_JAVA_OPTS:-}
    volumes:
      - ./server.properties:/mqlab/server.properties:ro
    ports:
      # Use the same port inside and outside, so that the advertised address works.
      - "${MQLAB_HOST:-127.0.0.1}:${MQLAB_PORT:-9092}:${MQLAB_PORT:-9092}"
    healthcheck:
      test: ["CMD", "bash", "-c", "</dev/tcp/127.0.0.1/$$PORT"]
      interval: 5s
      timeout: 5s
      retries: 30
      start_period: 10s
