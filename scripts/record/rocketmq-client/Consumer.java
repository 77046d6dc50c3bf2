import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;

public class Consumer {
  public static void main(String[] args) throws Exception {
    MessageListenerConcurrently listener = (messages, context) -> {
      for (var message : messages) Work.work(new String(message.getBody()));
      return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
    };
    var consumer = new DefaultMQPushConsumer(Work.QUEUE);
    consumer.setNamesrvAddr("localhost:9876");
    consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
    consumer.subscribe(Work.QUEUE, "*");
    consumer.registerMessageListener(listener);
    consumer.start();
  }
}
