import com.rabbitmq.client.ConnectionFactory;
import java.sql.DriverManager;

/** Starts like a large Spring application: slowly, and with the database before the broker. */
public class SlowStart {
    public static void main(String[] args) throws Exception {
        Thread.sleep(11_000);
        var db = DriverManager.getConnection(System.getenv("JDBC"));
        var insert = db.prepareStatement("INSERT INTO orders VALUES (?) ON CONFLICT DO NOTHING");
        var factory = new ConnectionFactory();
        factory.setUri(System.getenv("AMQP"));
        var channel = factory.newConnection().createChannel();
        channel.basicConsume("orders", false, (tag, message) -> {
            try {
                insert.setString(1, new String(message.getBody()));
                insert.execute();
                channel.basicAck(message.getEnvelope().getDeliveryTag(), false);
            } catch (Exception e) {
                System.exit(1);
            }
        }, tag -> System.exit(1));
    }
}
