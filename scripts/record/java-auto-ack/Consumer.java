import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.DeliverCallback;

public class Consumer {
  public static void main(String[] args) throws Exception {
    var channel = new ConnectionFactory().newConnection().createChannel();
    channel.queueDeclare(Work.QUEUE, true, false, false, null);
    boolean autoAck = !Work.FIXED;
    DeliverCallback handle = (tag, delivery) -> {
      Work.work(new String(delivery.getBody()));
      if (!autoAck) channel.basicAck(delivery.getEnvelope().getDeliveryTag(), false);
    };
    channel.basicConsume(Work.QUEUE, autoAck, handle, tag -> {});
  }
}
