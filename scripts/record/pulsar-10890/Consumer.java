import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.io.FileOutputStream;
import java.util.concurrent.Semaphore;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.SubscriptionType;

public class Consumer {
  public static void main(String[] args) throws Exception {
    var done = new FileOutputStream("done.txt", true);
    var client = PulsarClient.builder().serviceUrl("pulsar://127.0.0.1:6650").build();
    var builder = client.newConsumer().topic(Work.QUEUE).subscriptionName(Work.QUEUE);
    if (Work.FIXED) builder.isAckReceiptEnabled(true).acknowledgmentGroupTime(0, MILLISECONDS);
    var consumer = builder.subscriptionType(SubscriptionType.Shared).subscribe();
    var turn = new Semaphore(1, true); // lets the current message finish after SIGTERM
    Runtime.getRuntime().addShutdownHook(new Thread(() -> {
      turn.acquireUninterruptibly();
      consumer.closeAsync().join();
    }));
    Thread.currentThread().setUncaughtExceptionHandler((thread, error) -> System.exit(1)); // the client's threads would keep running
    while (true) {
      var message = consumer.receive();
      turn.acquire();
      try {
        done.write((new String(message.getData()) + "\n").getBytes()); // not idempotent
        consumer.acknowledge(message);
      } finally {
        turn.release();
      }
    }
  }
}
