import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** The settings and the idempotent handler of every Java consumer. */
class Work {
  static final String QUEUE = System.getenv("QUEUE");
  static final boolean FIXED = System.getenv("VARIANT").equals("fixed");

  static synchronized void work(String key) {
    Path done = Path.of("done.txt");
    try {
      if (!Files.readAllLines(done).contains(key)) Files.writeString(done, key + "\n", StandardOpenOption.APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
