package lic.client.testing;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import lic.client.internal.json.JsonObject;
import lic.client.internal.json.JsonParser;
import org.junit.jupiter.api.DynamicTest;

/** The files of the repository that all clients are tested with. Tests run in clients/java. */
public final class Repository {
  private Repository() {}

  /** The text of a file, by its path from the root. */
  public static String read(String path) {
    try {
      return Files.readString(Path.of("../..", path));
    } catch (IOException cause) {
      throw new UncheckedIOException(cause);
    }
  }

  /** One test for each object of a JSON array. */
  public static Stream<DynamicTest> testEach(String path, Consumer<JsonObject> test) {
    List<JsonObject> cases = JsonParser.object("{\"cases\":" + read(path) + "}").objects("cases");
    assertFalse(cases.isEmpty());
    return cases.stream()
        .map(
            one ->
                DynamicTest.dynamicTest(
                    one.text("name", "case " + cases.indexOf(one)), () -> test.accept(one)));
  }
}
