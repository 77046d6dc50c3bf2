import java.util.List;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.common.message.MessageExt;

/** Reads with the official client, and writes the key of each message: SERVER GROUP INSTANCE TOPIC TAG TRACE-TOPIC. */
public class Reader {
  public static void main(String[] args) throws Exception {
    DefaultMQPushConsumer consumer = new DefaultMQPushConsumer(args[1], true, args[5]);
    consumer.setNamesrvAddr(args[0]);
    consumer.setInstanceName(args[2]);
    consumer.setMqClientApiTimeout(60_000); // a cold JVM on a busy machine exceeds the default of 3 s
    consumer.subscribe(args[3], args[4]);
    consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
      for (MessageExt m : messages) System.out.println("read " + m.getKeys());
      return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
    });
    consumer.start();
  }
}
