import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.DeliverCallback;
import java.io.UncheckedIOException;

public class Consumer {
  public static void main(String[] args) throws Exception {
    var channel = new ConnectionFactory().newConnection().createChannel();
    channel.queueDeclare(Work.QUEUE, true, false, false, null);
    boolean autoAck = !Work.FIXED;
    DeliverCallback handle = (tag, delivery) -> {
      long number = delivery.getEnvelope().getDeliveryTag();
      try {
        Work.work(new String(delivery.getBody()));
        if (!autoAck) channel.basicAck(number, false);
      } catch (UncheckedIOException e) {
        if (!autoAck) channel.basicNack(number, false, true);
      }
    };
    channel.basicConsume(Work.QUEUE, autoAck, handle, tag -> {});
  }
}
