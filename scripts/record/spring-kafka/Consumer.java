import org.apache.kafka.clients.admin.NewTopic;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.config.TopicBuilder;

// In the default package, Spring would scan every jar for components.
@SpringBootApplication(scanBasePackages = "none")
public class Consumer {
  @Bean
  NewTopic tasks() {
    return TopicBuilder.name(Work.QUEUE).partitions(10).replicas(1).build();
  }

  @KafkaListener(id = "${QUEUE}", topics = "${QUEUE}")
  void handle(String key) {
    Work.work(key);
  }

  public static void main(String[] args) {
    SpringApplication.run(Consumer.class, args);
  }
}
