// RabbitMQContainer comes from org.testcontainers:testcontainers-rabbitmq.
import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.testcontainers.rabbitmq.RabbitMQContainer;

class CrashTest {
    @Test
    void crashes() throws Exception {
        try (var broker = new RabbitMQContainer("rabbitmq:4-management")) {
            broker.start();
            var url = broker.getAmqpUrl() + "?management=" + broker.getHttpUrl();
            var mqlab = new ProcessBuilder("mqlab", "test", "--broker", url).redirectErrorStream(true).start();
            var output = new String(mqlab.getInputStream().readAllBytes());
            assertEquals(0, mqlab.waitFor(), output);
        }
    }
}
