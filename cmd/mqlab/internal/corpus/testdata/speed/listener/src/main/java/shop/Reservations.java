package shop;

import org.springframework.amqp.core.Queue;
import org.springframework.amqp.rabbit.annotation.RabbitListener;
import org.springframework.amqp.support.converter.*;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;

/** Reserves a seat for each order, with Spring's default settings. */
@SpringBootApplication
public class Reservations {
    public record Order(String id) {}

    @Autowired JdbcTemplate db;

    @Bean
    static MessageConverter json() {
        return new Jackson2JsonMessageConverter();
    }

    @Bean
    static Queue orders() {
        return new Queue("orders");
    }

    @RabbitListener(queues = "orders")
    public void reserve(Order order) {
        db.update("INSERT INTO reservations (order_id) VALUES (?) ON CONFLICT DO NOTHING", order.id());
    }

    public static void main(String[] args) {
        SpringApplication.run(Reservations.class, args);
    }
}
