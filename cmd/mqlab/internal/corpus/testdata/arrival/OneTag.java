import java.io.IOException;
import java.nio.file.*;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.*;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;

/** Subscribes to a single tag. */
public class OneTag {
    static void handle(String order) throws IOException {
        Files.writeString(Path.of("done", order), "");
    }

    public static void main(String[] args) throws Exception {
        var consumer = new DefaultMQPushConsumer("shop");
        consumer.setNamesrvAddr(System.getenv("ADDRESS"));
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.subscribe("orders", "paid");
        consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
            try {
                handle(new String(messages.get(0).getBody()));
                return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
            } catch (IOException e) {
                return ConsumeConcurrentlyStatus.RECONSUME_LATER;
            }
        });
        consumer.start();
    }
}
