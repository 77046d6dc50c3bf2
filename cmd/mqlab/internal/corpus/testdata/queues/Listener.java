package shop;

import org.springframework.amqp.AmqpException;
import org.springframework.amqp.core.*;
import org.springframework.amqp.rabbit.annotation.RabbitListener;
import org.springframework.amqp.support.converter.*;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;

/** By default, Spring requeues the message of a listener that throws, so it never reaches "parked". */
@SpringBootApplication
public class Listener {
    public record Order(String id, String product) {}

    @Autowired JdbcTemplate db;

    @Bean
    static MessageConverter json() {
        return new Jackson2JsonMessageConverter();
    }

    @Bean
    static Declarables queues() {
        return new Declarables(
            QueueBuilder.durable("orders").deadLetterExchange("").deadLetterRoutingKey("parked").build(),
            QueueBuilder.durable("parked").build());
    }

    @RabbitListener(queues = "orders")
    public void place(Order order) {
        if (db.queryForList("SELECT 1 FROM products WHERE id = ?", order.product()).isEmpty()) {
            throw new AmqpException("unknown product, try later");
        }
        db.update("INSERT INTO orders VALUES (?) ON CONFLICT DO NOTHING", order.id());
    }

    public static void main(String[] args) {
        SpringApplication.run(Listener.class, args);
    }
}
