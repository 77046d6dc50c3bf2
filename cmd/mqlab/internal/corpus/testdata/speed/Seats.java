import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Reserves a seat for each order, without a framework. Any error of the database ends the program. */
public class Seats {
  public static void main(String[] arguments) throws Exception {
    var json = new ObjectMapper();
    Map<String, Object> settings = Map.of(
        "bootstrap.servers", System.getenv("KAFKA"), "group.id", "seats",
        "enable.auto.commit", false, "auto.offset.reset", "earliest");
    try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        var db = DriverManager.getConnection(System.getenv("JDBC"));
        var insert = db.prepareStatement("INSERT INTO reservations (order_id) VALUES (?) ON CONFLICT DO NOTHING")) {
      consumer.subscribe(List.of("orders"));
      while (true) {
        var records = consumer.poll(Duration.ofSeconds(1));
        for (var record : records) {
          try {
            insert.setString(1, json.readTree(record.value()).path("id").asText());
            insert.execute();
          } catch (JsonProcessingException e) {
            System.err.println("skipping an unreadable record at offset " + record.offset());
          }
        }
        if (!records.isEmpty()) {
          consumer.commitSync();
        }
      }
    }
  }
}
