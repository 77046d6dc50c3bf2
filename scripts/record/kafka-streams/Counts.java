import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.apache.kafka.streams.kstream.Materialized;

/** Counts the messages of each key in RocksDB, and publishes each new count. */
public class Counts {
  public static void main(String[] args) {
    var topic = System.getenv("QUEUE");
    var settings = new Properties();
    settings.put("application.id", topic);
    settings.put("bootstrap.servers", "127.0.0.1:9092");
    settings.put("processing.guarantee", "exactly_once_v2");
    settings.put("default.key.serde", Serdes.StringSerde.class);
    settings.put("default.value.serde", Serdes.StringSerde.class);
    settings.put("state.dir", "streams-state");
    settings.put("enable.metrics.push", "false");

    var topology = new StreamsBuilder();
    topology.stream(topic).groupByKey().count(Materialized.as("counts"))
        .toStream().mapValues((key, count) -> key + " count=" + count).to("totals");

    var streams = new KafkaStreams(topology.build(), settings);
    streams.setUncaughtExceptionHandler(e -> StreamThreadExceptionResponse.REPLACE_THREAD);
    Runtime.getRuntime().addShutdownHook(new Thread(streams::close));
    streams.start();
  }
}
