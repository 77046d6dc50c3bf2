# Pulsar standalone for labs: docker-compose -f compose/pulsar/compose.yml up, then
# mqlab run 'pulsar/*' --broker 'pulsar://127.0.0.1:6650?admin=http%3A%2F%2F127.0.0.1%3A8080'
# The container provider also reads this file. Rely only on Java and the jars, which are in
# both the official image and the image from scripts/images.sh. The latter also has a
# class-data archive for a faster start.
version: "3.8"
services:
  pulsar:
    image: ${MQLAB_IMAGE_PULSAR:-apachepulsar/pulsar:4.2.4@sha256:cd5d4a64a32c0770d5d2dbb526169a70081605bbec4b59b73471b68d0a451fb4}
    entrypoint: ["/bin/sh", "-ec"]
    command:
      - |
        flags="-Xms64m -Xmx384m -XX:MaxDirectMemorySize=384m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData -XX:+ExitOnOutOfMemoryError $$MQLAB_JAVA_OPTS"
        [ ! -e /opt/mqlab/pulsar.jsa ] || flags="$$flags -XX:SharedArchiveFile=/opt/mqlab/pulsar.jsa"
        for p in java.base/java.nio java.base/jdk.internal.misc java.base/sun.net java.base/java.lang java.base/java.io java.base/java.util.zip java.management/sun.management jdk.management/com.sun.management.internal; do
          flags="$$flags --add-opens $$p=ALL-UNNAMED"
        done
        sed -e "s/[$$]{PORT}/$$PORT/" -e "s/[$$]{ADMIN_PORT}/$$ADMIN_PORT/" -e 's/^bindAddress=.*/bindAddress=0.0.0.0/' -e "s/^advertisedAddress=.*/advertisedAddress=$$HOST/" /mqlab/standalone.conf >/tmp/standalone.conf
        exec java $$flags -Dlog4j2.configurationFile=/mqlab/log4j2.properties -cp '/pulsar/lib/*' org.apache.pulsar.PulsarStandaloneStarter \
          -c /tmp/standalone.conf --metadata-dir /tmp/data/meta --bookkeeper-dir /tmp/data/bk -nfw -nss -a "$$HOST"
    environment:
      HOST: ${MQLAB_HOST:-127.0.0.1}
      PORT: ${MQLAB_PORT:-6650}
      ADMIN_PORT: ${MQLAB_ADMIN_PORT:-8080}
      MQLAB_JAVA_OPTS: ${MQLAB_JAVA_OPTS:-}
    volumes:
      - ./standalone.conf:/mqlab/standalone.conf:ro
      - ./log4j2.properties:/mqlab/log4j2.properties:ro
    ports:
      - "${MQLAB_HOST:-127.0.0.1}:${MQLAB_PORT:-6650}:${MQLAB_PORT:-6650}"
      - "${MQLAB_HOST:-127.0.0.1}:${MQLAB_ADMIN_PORT:-8080}:${MQLAB_ADMIN_PORT:-8080}"
    healthcheck:
      test: ["CMD", "bash", "-c", "</dev/tcp/127.0.0.1/$$PORT && </dev/tcp/127.0.0.1/$$ADMIN_PORT"]
      interval: 5s
      timeout: 5s
      retries: 30
      start_period: 30s
