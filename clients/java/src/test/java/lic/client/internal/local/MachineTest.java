package lic.client.internal.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import lic.client.internal.site.Disk;
import lic.client.internal.site.Site;
import lic.client.testing.Failures;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** On Unix, the Windows paths of the programs are file names with backslashes. */
class MachineTest {
  private static final String GUID = "6f9619ff-8b86-d011-b42d-00c04fc964ff";

  @TempDir Path directory;

  private void install(String program, String script) throws IOException {
    Disk.replace(
        directory.resolve("root\\System32\\" + program), "#!/bin/sh\n" + script, "rwx------");
  }

  private Machine windows() {
    return new Machine(new Site(Map.of("SystemRoot", directory + "/root"), "Windows 11"));
  }

  @Test
  void readsTheRegistryAnotherWayOrSaysThatItCannot() throws IOException {
    install("reg.exe", "echo $4 REG_SZ " + GUID);
    String id = windows().hostId();
    install("reg.exe", "exit 1");
    assertTrue(
        Failures.assertFails("HOST_ID_UNKNOWN", windows()::hostId)
            .getMessage()
            .contains("registry can't be read"));
    install("WindowsPowerShell\\v1.0\\powershell.exe", "printf '" + GUID + "\\r\\n'");
    assertEquals(id, windows().hostId());
  }
}
