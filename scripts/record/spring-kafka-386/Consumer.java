import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;
import org.springframework.kafka.listener.CommonLoggingErrorHandler;
import org.springframework.kafka.listener.ContainerProperties;
import org.springframework.kafka.listener.KafkaMessageListenerContainer;
import org.springframework.kafka.listener.MessageListener;

public class Consumer {
  public static void main(String[] args) {
    var pool = new ThreadPoolExecutor(2, 2, 0, TimeUnit.SECONDS, new ArrayBlockingQueue<>(100));
    if (Work.FIXED) pool.setRejectedExecutionHandler(new ThreadPoolExecutor.CallerRunsPolicy());
    MessageListener<String, String> listener = record -> pool.execute(() -> Work.work(record.value()));

    Map<String, Object> settings =
        Map.of("bootstrap.servers", "localhost:9092", "group.id", Work.QUEUE, "auto.offset.reset", "earliest");
    var consumers = new DefaultKafkaConsumerFactory<>(settings, new StringDeserializer(), new StringDeserializer());
    var properties = new ContainerProperties(Work.QUEUE);
    properties.setMessageListener(listener);
    var container = new KafkaMessageListenerContainer<>(consumers, properties);
    container.setCommonErrorHandler(new CommonLoggingErrorHandler()); // logs a failed record, without a retry
    container.start();
  }
}
