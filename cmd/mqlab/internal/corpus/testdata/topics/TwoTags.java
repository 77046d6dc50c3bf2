import java.nio.file.*;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.*;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;

/** Two members of one group: one for new orders, and one for cancelled orders. */
public class TwoTags {
    static void member(String tag) throws Exception {
        var consumer = new DefaultMQPushConsumer("shop");
        consumer.setNamesrvAddr(System.getenv("ADDRESS"));
        consumer.setInstanceName(tag);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.subscribe("orders", tag);
        consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
            try {
                for (var message : messages) {
                    Files.writeString(Path.of("done", new String(message.getBody())), tag);
                }
                return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
            } catch (Exception e) {
                return ConsumeConcurrentlyStatus.RECONSUME_LATER;
            }
        });
        consumer.start();
    }

    public static void main(String[] args) throws Exception {
        member("created");
        member("cancelled");
    }
}
