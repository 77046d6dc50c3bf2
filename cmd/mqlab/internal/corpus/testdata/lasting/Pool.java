package shop;

import java.nio.file.*;
import java.util.*;
import java.util.concurrent.*;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.util.backoff.FixedBackOff;

/** Spreads each batch over a pool, and waits for the results. A poll returns up to 500 records. */
@SpringBootApplication
public class Pool {
    final ExecutorService pool = new ThreadPoolExecutor(2, 2, 0, TimeUnit.SECONDS, new ArrayBlockingQueue<>(200),
        "drops".equals(System.getenv("BUG")) ? new ThreadPoolExecutor.AbortPolicy() : new ThreadPoolExecutor.CallerRunsPolicy());

    /** The default handler would skip a batch after ten attempts. */
    @Bean
    static DefaultErrorHandler keepsTrying() {
        return new DefaultErrorHandler(new FixedBackOff(5000, FixedBackOff.UNLIMITED_ATTEMPTS));
    }

    @KafkaListener(topics = "orders", batch = "true")
    public void place(List<String> orders) throws Exception {
        List<Future<?>> results = new ArrayList<>();
        for (String order : orders) {
            try {
                results.add(pool.submit(() -> Files.writeString(Path.of("done", order), "")));
            } catch (RejectedExecutionException full) {
                System.err.println("too busy for " + order);
            }
        }
        for (Future<?> result : results) {
            result.get();
        }
    }

    public static void main(String[] args) {
        SpringApplication.run(Pool.class, args);
    }
}
