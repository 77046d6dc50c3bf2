import java.io.FileOutputStream;
import org.springframework.amqp.core.Queue;
import org.springframework.amqp.rabbit.connection.CachingConnectionFactory;
import org.springframework.amqp.rabbit.core.RabbitAdmin;
import org.springframework.amqp.rabbit.listener.SimpleMessageListenerContainer;
import org.springframework.amqp.rabbit.listener.api.ChannelAwareMessageListener;

public class Consumer {
  public static void main(String[] args) throws Exception {
    var done = new FileOutputStream("done.txt", true);
    ChannelAwareMessageListener handle =
        (message, channel) -> done.write((new String(message.getBody()) + "\n").getBytes()); // not idempotent
    var connections = new CachingConnectionFactory("localhost");
    new RabbitAdmin(connections).declareQueue(new Queue(Work.QUEUE));
    var container = new SimpleMessageListenerContainer(connections);
    container.setQueueNames(Work.QUEUE);
    container.setChannelTransacted(true);
    container.setMessageListener(handle);
    Runtime.getRuntime().addShutdownHook(new Thread(() -> container.stop()));
    container.start();
  }
}
