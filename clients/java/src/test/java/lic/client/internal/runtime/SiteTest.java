package lic.client.internal.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import lic.client.testing.Failures;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SiteTest {
  @TempDir Path home;

  private String servers(String... variables) {
    var env = new HashMap<>(Map.of("XDG_CONFIG_HOME", home.toString()));
    for (int at = 0; at < variables.length; at += 2) {
      env.put(variables[at], variables[at + 1]);
    }
    return new Site(env, "Linux")
        .setting("big-co", Setting.parse("fallback", "the test"), false)
        .addresses()
        .get(0)
        .host();
  }

  private void write(String directory, byte[] bytes) throws IOException {
    Files.write(
        Files.createDirectories(home.resolve(directory)).resolve("license-servers.conf"), bytes);
  }

  @Test
  void prefersVariablesToFilesAndTheVendorsToGeneralOnes() throws IOException {
    assertEquals("fallback", servers());
    write("lic", "general".getBytes(StandardCharsets.UTF_8));
    assertEquals("general", servers());
    write("big-co", "\ufeffpowershell\r\n".getBytes(StandardCharsets.UTF_16LE));
    assertEquals("powershell", servers("LIC_SERVERS", " "));
    assertEquals("all", servers("LIC_SERVERS", "all"));
    assertEquals("own", servers("LIC_SERVERS", "all", "BIG_CO_LICENSE_SERVERS", "own"));
  }

  @Test
  void refusesAFileThatIsTooLong() throws IOException {
    write("lic", new byte[Site.SERVER_FILE_BYTES_MAX + 1]);
    Failures.assertFails("SERVERS_NOT_CONFIGURED", this::servers);
  }

  @Test
  void knowsTheDirectoriesOfEachSystem() {
    var env = Map.of("HOME", "/h", "AppData", "D:\\a");
    assertEquals(
        List.of("D:\\a\\acme\\license-servers.conf", "C:\\ProgramData\\acme\\license-servers.conf"),
        new Site(env, "Windows 11").serverFiles("acme").subList(0, 2));
    assertEquals(
        "/h/Library/Application Support/acme/license-servers.conf",
        new Site(env, "Mac OS X").serverFiles("acme").get(0));
    assertEquals(
        "/h/.config/lic/license-servers.conf", new Site(env, "Linux").serverFiles("acme").get(2));
  }

  @Test
  void ignoresAMalformedBookingKey() {
    assertEquals(
        "A".repeat(22), new Site(Map.of("LIC_BOOKING", "A".repeat(22)), "Linux").booking());
    assertNull(new Site(Map.of("LIC_BOOKING", "A".repeat(23)), "Linux").booking());
  }
}
