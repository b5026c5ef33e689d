package lic.client.scenarios;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import lic.client.internal.json.JsonObject;
import lic.client.internal.json.JsonParser;
import lic.client.testing.Repository;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** The scenarios of all clients. Those of schedulers are missing: this client can't book seats. */
class ScenariosTest {
  @TempDir Path directory;

  @TestFactory
  Stream<DynamicTest> sessions() {
    return scenariosIn("sessions.json");
  }

  @TestFactory
  Stream<DynamicTest> borrows() {
    return scenariosIn("borrows.json");
  }

  @TestFactory
  Stream<DynamicTest> calls() {
    return scenariosIn("calls.json");
  }

  @TestFactory
  Stream<DynamicTest> operations() {
    return scenariosIn("operations.json");
  }

  @TestFactory
  Stream<DynamicTest> health() {
    return scenariosIn("health.json");
  }

  private Stream<DynamicTest> scenariosIn(String name) {
    JsonObject file = JsonParser.object(Repository.read("packages/protocol/scenarios/" + name));
    assertFalse(file.objects("scenarios").isEmpty());
    return file.objects("scenarios").stream()
        .map(
            scenario ->
                DynamicTest.dynamicTest(
                    scenario.text("name"),
                    () ->
                        new Runner(file, Files.createTempFile(directory, "", "")).play(scenario)));
  }
}
