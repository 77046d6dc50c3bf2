package shop;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.autoconfigure.condition.ConditionalOnExpression;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.listener.*;

/** Spring's default error handler tries a record ten times, and then only logs it. */
@SpringBootApplication
public class Orders {
    @Autowired JdbcTemplate db;

    @Bean
    @ConditionalOnExpression("'${BUG}' != 'default-handler'")
    static DefaultErrorHandler deadLetters(KafkaTemplate<?, ?> kafka) {
        return new DefaultErrorHandler(new DeadLetterPublishingRecoverer(kafka));
    }

    @KafkaListener(topics = "orders")
    public void place(String order) {
        db.update("INSERT INTO orders VALUES (?) ON CONFLICT DO NOTHING", order);
    }

    public static void main(String[] args) {
        SpringApplication.run(Orders.class, args);
    }
}
