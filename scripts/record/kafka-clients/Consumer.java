import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

public class Consumer {
  public static void main(String[] args) {
    Map<String, Object> settings = Map.of("bootstrap.servers", "localhost:9092", "group.id", Work.QUEUE,
        "enable.auto.commit", "true", "auto.commit.interval.ms", "1000");
    var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    consumer.subscribe(List.of(Work.QUEUE));
    while (true) {
      for (var record : consumer.poll(Duration.ofMillis(100))) Work.work(record.value());
    }
  }
}
