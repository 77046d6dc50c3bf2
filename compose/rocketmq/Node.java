import java.lang.reflect.Field;
import java.net.InetSocketAddress;
import org.apache.rocketmq.broker.BrokerStartup;
import org.apache.rocketmq.namesrv.NamesrvStartup;
import org.apache.rocketmq.store.ha.DefaultHAService;

/**
 * Name server and broker in one process: Node NAMESRV_CONF BROKER_CONF. The class is also the
 * broker's replication service, whose port has no setting for its address.
 */
public final class Node extends DefaultHAService {
    public static void main(String[] args) throws Exception {
        NamesrvStartup.main0(new String[] {"-c", args[0]});
        BrokerStartup.main(new String[] {"-c", args[1]});
    }

    @Override
    public void start() throws Exception {
        Field address = AcceptSocketService.class.getDeclaredField("socketAddressListen");
        address.setAccessible(true);
        int port = ((InetSocketAddress) address.get(acceptSocketService)).getPort();
        address.set(acceptSocketService, new InetSocketAddress("127.0.0.1", port));
        super.start();
    }
}
