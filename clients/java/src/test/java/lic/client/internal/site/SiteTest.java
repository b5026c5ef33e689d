package lic.client.internal.site;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SiteTest {
  @TempDir Path home;

  private List<Setting> settings(String... variables) {
    var env = new HashMap<>(Map.of("XDG_CONFIG_HOME", home.toString(), "HOME", home.toString()));
    for (int at = 0; at < variables.length; at += 2) {
      env.put(variables[at], variables[at + 1]);
    }
    return new SettingPlaces(new Site(env, "Linux"), "big-co").read();
  }

  private void write(String directory, byte[] bytes) throws IOException {
    Files.write(
        Files.createDirectories(home.resolve(directory)).resolve("license-servers.conf"), bytes);
  }

  @Test
  void prefersVariablesToFilesAndTheVendorsToGeneralOnes() throws IOException {
    write("lic", "general # K\u00f6ln".getBytes(StandardCharsets.ISO_8859_1));
    write("big-co", "\ufeffpowershell\r\n".getBytes(StandardCharsets.UTF_16LE));
    assertEquals(2, settings("LIC_SERVERS", " ").size());
    assertEquals(
        List.of("own false", "all true", "powershell false", "general true"),
        settings("LIC_SERVERS", "all", "BIG_CO_LICENSE_SERVERS", "own").stream()
            .map(one -> one.addresses().get(0).host() + " " + one.origin().isGeneral())
            .toList());
  }

  @Test
  void findsPathsBesideTheFileInTheHomeAndWithSeparators() throws IOException {
    Path odd = Files.createDirectory(home.resolve("C# tools, Inc"));
    write("lic", ("seat.lic, ~/b.lic\n" + odd).getBytes(StandardCharsets.UTF_8));
    Path beside = Files.createFile(home.resolve("lic/seat.lic"));
    Setting setting = settings().get(0);
    assertEquals(
        List.of(beside, home.resolve("b.lic"), odd),
        setting.paths().stream().map(setting.origin()::locate).toList());
  }

  @Test
  void refusesAFileThatIsTooLong() throws IOException {
    write("lic", " ".repeat(SettingPlaces.FILE_BYTES_MAX + 1).getBytes(StandardCharsets.UTF_8));
    assertEquals("SERVERS_NOT_CONFIGURED", settings().get(0).error().code());
  }

  @Test
  void knowsTheDirectoriesOfEachSystem() {
    var env = Map.of("HOME", "/h", "AppData", "D:\\a");
    assertEquals(
        List.of("D:\\a\\acme\\license-servers.conf", "C:\\ProgramData\\acme\\license-servers.conf"),
        new SettingPlaces(new Site(env, "Windows 11"), "acme").files().subList(0, 2));
    assertEquals(
        "/h/Library/Application Support/acme/license-servers.conf",
        new SettingPlaces(new Site(env, "Mac OS X"), "acme").files().get(0));
    assertEquals(
        "/h/.config/lic/license-servers.conf",
        new SettingPlaces(new Site(env, "Linux"), "acme").files().get(2));
  }

  @Test
  void ignoresAMalformedBookingKey() {
    assertEquals(
        "A".repeat(22), new Site(Map.of("LIC_BOOKING", "A".repeat(22)), "Linux").booking());
    assertNull(new Site(Map.of("LIC_BOOKING", "A".repeat(23)), "Linux").booking());
  }
}
