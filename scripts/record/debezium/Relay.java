import io.debezium.engine.ChangeEvent;
import io.debezium.engine.DebeziumEngine;
import io.debezium.engine.format.Json;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Properties;

/** Appends each change of a table to done.txt, and exits if the engine fails. */
public class Relay {
  static void append(ChangeEvent<String, String> change) {
    try {
      Files.writeString(Path.of("done.txt"), change.value() + "\n", StandardOpenOption.APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public static void main(String[] args) throws IOException {
    var settings = new Properties();
    settings.load(Files.newBufferedReader(Path.of(args[0])));
    var engine = DebeziumEngine.create(Json.class).using(settings).notifying(Relay::append).build();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> {
      try {
        engine.close();
      } catch (IOException | IllegalStateException e) {
        // The engine has failed, and has logged why.
      }
    }));
    engine.run();
    System.exit(1);
  }
}
