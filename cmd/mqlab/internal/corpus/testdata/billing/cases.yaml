# A Spring Boot service on Kafka and PostgreSQL.
prepare: |
  need billing
  start_production
  export REDGATE_DISABLE_TELEMETRY=true CLASSPATH="$TOOLS/billing/target/billing-1.jar:$TOOLS/billing/target/dependency/*"
  JAVA+=' -XX:+UseSerialGC -Xms256m -Xmx512m'
  # A class archive shortens each start. The run that makes it ends before it would connect to Kafka.
  at_exit 'rm -f classes.jsa'
  KAFKA=127.0.0.1:$OTLP_PORT $JAVA -XX:ArchiveClassesAtExit=classes.jsa -Dspring.context.exit=onRefresh \
    -Dspring.kafka.admin.auto-create=false shop.Billing >logs/archive.log
  billing() {
    kafka --topic orders --group billing --create postings --timeout 150s --ignore logs --key 'order-{n}' \
      --message '{"eventId":"created-{n}","type":"created","orderId":"order-{n}","customer":"acme","amount":100}' \
      --probe "${PROBE:-$PG: SELECT order_id FROM posting}" -- $JAVA -XX:SharedArchiveFile=classes.jsa shop.Billing
  }
cases:
  billing-right:
    why: The marker, the posting, the balance and the outbox are one transaction. A failed record returns from a retry topic.
    truth: {verdict: SAFE}
    limit: 2h
    run: billing
  billing-right-no-probe:
    why: The right service, in a test without a probe.
    truth: {verdict: SAFE}
    limit: 2h
    run: PROBE=state billing
  billing-no-lock:
    why: Two replicas change the same account without a lock or a version. The postings stay right.
    truth: {verdict: NOT SAFE, hazard: instances, cause: overwritten, line: 'Billing.java:100'}
    limit: 2h
    run: BUG=no-lock billing
  billing-requires-new:
    why: The marker is committed in a transaction of its own.
    truth: {verdict: NOT SAFE, hazard: crash, cause: skipped, line: 'Billing.java:97'}
    limit: 2h
    run: BUG=requires-new billing
  billing-unawaited-send:
    why: The relay deletes the outbox row without waiting for KafkaTemplate.send.
    truth: {verdict: NOT SAFE, hazard: crash, cause: event-lost, line: 'Billing.java:122'}
    limit: 2h
    run: BUG=unawaited-send billing
