import java.io.IOException;
import java.nio.file.*;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.*;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;

/** Claims each order for ten minutes before its work, and leaves a claimed order to a later retry. */
public class Claims {
    static void handle(String order) throws IOException {
        if (Files.exists(Path.of("done", order))) {
            return;
        }
        var claim = Path.of("claims", order);
        if (Files.exists(claim) && Long.parseLong("0" + Files.readString(claim)) > System.currentTimeMillis()) {
            throw new IOException("the order is claimed");
        }
        Files.writeString(claim, Long.toString(System.currentTimeMillis() + 600_000));
        Files.writeString(Path.of("done", order), "");
    }

    public static void main(String[] args) throws Exception {
        var consumer = new DefaultMQPushConsumer("shop");
        consumer.setNamesrvAddr(System.getenv("ADDRESS"));
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.subscribe("orders", "*");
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
