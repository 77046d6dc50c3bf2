import com.github.kagkarlsson.scheduler.Scheduler;
import com.github.kagkarlsson.scheduler.SchedulerClient;
import com.github.kagkarlsson.scheduler.task.helper.Tasks;
import com.zaxxer.hikari.HikariDataSource;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;

/** Runs the worker, or adds a job if there is an argument. */
public class Consumer {
  public static void main(String[] args) {
    var database = new HikariDataSource();
    database.setJdbcUrl("jdbc:postgresql://127.0.0.1:5432/postgres?user=postgres");
    var task = Tasks.oneTime("work").execute((instance, context) -> work(instance.getId()));
    if (args.length > 0) {
      SchedulerClient.Builder.create(database, task).build().scheduleIfNotExists(task.instance(args[0]), Instant.now());
      return;
    }
    Scheduler.create(database, task).registerShutdownHook().build().start();
  }

  static void work(String key) {
    try {
      Files.writeString(Path.of("done", key), "");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
