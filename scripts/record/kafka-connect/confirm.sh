#!/usr/bin/env bash
# Shows without mqlab that the task lets Connect commit a record that it could not write. Every write to /dev/full fails.
set -euo pipefail

jshell --execution local -J-Djava.class.path="$(printf '%s:' "$(dirname "$0")"/lib/*.jar)" --class-path "$(dirname "$0")/lib/*" - <<'END'
var task = new org.apache.kafka.connect.file.FileStreamSinkTask();
task.start(Map.of("file", "/dev/full"));
task.put(List.of(new org.apache.kafka.connect.sink.SinkRecord("tasks", 0, null, null, null, "task-1", 0)));
var partition = new org.apache.kafka.common.TopicPartition("tasks", 0);
var next = new org.apache.kafka.clients.consumer.OffsetAndMetadata(1);
System.out.println("safe to commit: " + task.preCommit(Map.of(partition, next)));
END
