import org.springframework.amqp.core.Queue;
import org.springframework.amqp.rabbit.annotation.RabbitListener;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

// In the default package, Spring would scan every jar for components.
@SpringBootApplication(scanBasePackages = "none")
public class Consumer {
  @Bean
  Queue tasks() {
    return new Queue(Work.QUEUE);
  }

  @RabbitListener(queues = "${QUEUE}")
  void handle(String key) {
    Work.work(key);
  }

  public static void main(String[] args) {
    SpringApplication.run(Consumer.class, args);
  }
}
