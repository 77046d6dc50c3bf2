package shop;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.micrometer.core.instrument.MeterRegistry;
import jakarta.persistence.*;
import java.util.List;
import java.util.Map;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.annotation.RetryableTopic;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.retry.annotation.Backoff;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;

/** Keeps what each customer owes. Postings commute, so the retry topics may reorder them. */
@SpringBootApplication @EnableScheduling @EnableCaching
public class Billing {
    static final String BUG = System.getenv().getOrDefault("BUG", "");

    public static void main(String[] args) { SpringApplication.run(Billing.class, args); }
}

record Event(String eventId, String type, String orderId, String customer, long amount) {}

@Entity
class Account {
    @Id String id;
    String currency;
    long balance;
}

@Entity
class Posting {
    @Id @GeneratedValue(strategy = GenerationType.IDENTITY) Long id;
    String orderId, kind, account, currency;
    long amount;
}

@Entity
class Outbox {
    @Id @GeneratedValue(strategy = GenerationType.IDENTITY) Long id;
    String orderId, payload;
}

@Service
class Listener {
    @Autowired ObjectMapper json;
    @Autowired Ledger ledger;
    @Autowired Store store;
    @Autowired MeterRegistry meters;

    @RetryableTopic(attempts = "3", backoff = @Backoff(delay = 5000, multiplier = 4), exclude = JsonProcessingException.class,
        traversingCauses = "true", autoStartDltHandler = "false", numPartitions = "3", replicationFactor = "1")
    @KafkaListener(topics = "orders", groupId = "billing")
    public void on(String body) throws JsonProcessingException {
        Event event = json.readValue(body, Event.class);
        ledger.post(event, store.currency(event.customer()));
        meters.counter("events", "type", event.type()).increment();
        LoggerFactory.getLogger(Listener.class).info("posted {}", event.orderId());
    }
}

@Service
class Store {
    @PersistenceContext EntityManager db;

    @Cacheable("currencies")
    public String currency(String customer) { return db.find(Account.class, customer).currency; }

    public boolean claim(String id) {
        return db.createNativeQuery("INSERT INTO processed VALUES (?) ON CONFLICT DO NOTHING").setParameter(1, id).executeUpdate() == 1;
    }

    @Transactional(propagation = Propagation.REQUIRES_NEW)
    public boolean claimAlone(String id) { return claim(id); }
}

@Service
class Ledger {
    static final Map<String, Integer> SIGN = Map.of("created", 1, "paid", -1, "cancelled", -1, "refunded", 1);
    @PersistenceContext EntityManager db;
    @Autowired Store store;
    @Autowired KafkaTemplate<String, String> kafka;

    @Transactional
    public void post(Event e, String currency) {
        boolean isNew = Billing.BUG.equals("requires-new") ? store.claimAlone(e.eventId()) : store.claim(e.eventId());
        if (!isNew) return;
        var lock = Billing.BUG.equals("no-lock") ? LockModeType.NONE : LockModeType.PESSIMISTIC_WRITE;
        Account account = db.find(Account.class, e.customer(), lock);
        Posting p = new Posting();
        p.orderId = e.orderId();
        p.kind = e.type();
        p.account = account.id;
        p.currency = currency;
        p.amount = SIGN.get(e.type()) * e.amount();
        account.balance += p.amount;
        db.persist(p);
        Outbox o = new Outbox();
        o.orderId = e.orderId();
        o.payload = "{\"posted\":\"" + e.eventId() + "\"}";
        db.persist(o);
    }

    @Scheduled(fixedDelay = 1000) @Transactional
    @SuppressWarnings("unchecked")
    public void relay() {
        var due = db.createNativeQuery("SELECT * FROM outbox ORDER BY id LIMIT 100 FOR UPDATE SKIP LOCKED", Outbox.class);
        for (Outbox o : (List<Outbox>) due.getResultList()) {
            var sent = kafka.send("postings", o.orderId, o.payload);
            if (!Billing.BUG.equals("unawaited-send")) sent.join();
            db.remove(o);
        }
    }
}
