import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

public class KafkaClientsConsumer {
  public static void main(String[] args) {
    Done.right = args[0].equals("right");
    // The naive consumer keeps the default: an automatic commit every five seconds.
    var consumer = new KafkaConsumer<byte[], byte[]>(Map.of("bootstrap.servers", "localhost:9092", "group.id", "workers",
        "auto.offset.reset", "earliest", "enable.auto.commit", !Done.right), new ByteArrayDeserializer(), new ByteArrayDeserializer());
    consumer.subscribe(List.of("tasks"));
    while (true) {
      for (var record : consumer.poll(Duration.ofSeconds(1))) Done.work(record.value());
      if (Done.right) consumer.commitSync();
    }
  }
}
