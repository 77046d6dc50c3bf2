import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

public class Consumer {
  static void consume() {
    Map<String, Object> settings = Map.of(
        "bootstrap.servers", "localhost:9092", "group.id", Work.QUEUE,
        "enable.auto.commit", false, "auto.offset.reset", "earliest");
    try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of(Work.QUEUE));
      while (true) {
        var records = consumer.poll(Duration.ofSeconds(1));
        if (records.isEmpty()) continue;
        records.forEach(record -> Work.work(record.value()));
        try {
          consumer.commitSync();
        } catch (CommitFailedException e) {
          if (!Work.FIXED) throw e;
        }
      }
    }
  }

  public static void main(String[] args) throws InterruptedException {
    new Thread(Consumer::consume).start();
    Thread.currentThread().join(); // stands for the rest of the service
  }
}
