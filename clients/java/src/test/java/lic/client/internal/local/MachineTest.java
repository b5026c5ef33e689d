package lic.client.internal.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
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

  /** Adds an entry of /sys, whose device has files given as name=text. */
  private void plug(String entry, String device, String... files) throws IOException {
    Path path = Files.createDirectories(directory.resolve("sys/" + entry));
    Files.createSymbolicLink(
        path.resolve("device"),
        Files.createDirectories(directory.resolve("sys/devices/" + device)));
    Files.writeString(path.resolve("addr_assign_type"), "0\n");
    for (String file : files) {
      Files.writeString(path.resolve(file.split("=")[0]), file.split("=")[1] + "\n");
    }
  }

  @Test
  void keepsADockOutOfTheHostId() throws IOException {
    plug("class/net/wlan0", "pci0/1", "address=00:11:22:33:44:01", "device/removable=fixed");
    plug("block/nvme0n1", "pci0/2", "serial=S1000001");
    HostFacts alone = Machine.linuxFacts(directory, List.of());
    plug("class/net/eth0", "pci0/usb2/2-1", "address=00:11:22:33:44:02");
    plug("class/net/eth1", "pci1/3", "address=00:11:22:33:44:03", "device/../removable=removable");
    plug("block/mmcblk0", "mmc0/1", "serial=S1000002", "device/type=SD");
    plug("block/sda", "pci0/usb10/host0", "serial=S1000003");
    HostFacts docked = Machine.linuxFacts(directory, List.of("001122334402"));
    assertEquals(alone, docked.builtIn());
    assertEquals(alone.hostId(), docked.hostId());
    assertEquals(List.of(3, 3), List.of(docked.cards().size(), docked.disks().size()));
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
