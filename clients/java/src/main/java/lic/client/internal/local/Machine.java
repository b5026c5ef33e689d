package lic.client.internal.local;

import java.io.IOException;
import java.io.InputStream;
import java.net.NetworkInterface;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import lic.client.internal.runtime.Disk;
import lic.client.internal.runtime.Engine;
import lic.client.internal.runtime.Site;

/** Reads the facts of this machine from the same places as the other clients. */
public final class Machine {
  private static final long PROGRAM_MS_MAX = 5000;

  private Machine() {}

  /** A fact that can't be read is empty. */
  public static HostFacts facts(Site site) {
    if (site.osName().startsWith("Windows")) {
      return new HostFacts(
          registry(site, "HKLM\\SOFTWARE\\Microsoft\\Cryptography", "MachineGuid"),
          registry(site, "HKLM\\SYSTEM\\HardwareConfig", "LastConfig"),
          List.of(),
          List.of(),
          macs());
    } else if (site.osName().startsWith("Mac")) {
      String id =
          printed(
              "\"IOPlatformUUID\" = \"([^\"]+)\"",
              "/usr/sbin/ioreg",
              "-rd1",
              "-c",
              "IOPlatformExpertDevice");
      return new HostFacts(id, "", List.of(), List.of(), macs());
    }
    Path root = Path.of("/");
    return new HostFacts(
        firstText(root, "etc/machine-id", "var/lib/dbus/machine-id"),
        firstText(root, "sys/class/dmi/id/product_uuid"),
        devices("/sys/class/net", Machine::cardAddress),
        devices("/sys/block", Machine::diskSerial),
        macs());
  }

  private static String cardAddress(Path card) {
    if (!Files.isDirectory(card.resolve("device"))) {
      return "";
    }
    String bonded = firstText(card, "bonding_slave/perm_hwaddr");
    return bonded.isEmpty() && firstText(card, "addr_assign_type").equals("0")
        ? firstText(card, "address")
        : bonded;
  }

  private static String diskSerial(Path disk) {
    return firstText(disk, "removable").equals("1")
        ? ""
        : firstText(disk, "serial", "device/serial", "device/wwid", "wwid");
  }

  private static List<String> devices(String directory, Function<Path, String> read) {
    try {
      return Disk.list(Path.of(directory), name -> true).stream()
          .map(read)
          .filter(fact -> !fact.isEmpty())
          .toList();
    } catch (IOException unknown) {
      return List.of();
    }
  }

  private static String firstText(Path directory, String... names) {
    for (String name : names) {
      try {
        String text =
            new String(Files.readAllBytes(directory.resolve(name)), StandardCharsets.UTF_8).strip();
        if (!text.isEmpty()) {
          return text;
        }
      } catch (IOException unknown) {
        continue;
      }
    }
    return "";
  }

  private static List<String> macs() {
    try {
      var macs = new ArrayList<String>();
      for (NetworkInterface card : Collections.list(NetworkInterface.getNetworkInterfaces())) {
        byte[] address =
            card.isUp() && card.getInetAddresses().hasMoreElements()
                ? card.getHardwareAddress()
                : null;
        if (address != null) {
          macs.add(HexFormat.of().formatHex(address));
        }
      }
      return macs;
    } catch (IOException unknown) {
      return List.of();
    }
  }

  private static String registry(Site site, String key, String name) {
    String program = site.variable("SystemRoot", "C:\\Windows") + "\\System32\\reg.exe";
    return printed(name + "\\s+REG_SZ\\s+(\\S+)", program, "query", key, "/v", name, "/reg:64");
  }

  /** The programs print less than a pipe holds. */
  private static String printed(String pattern, String... command) {
    try {
      Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
      try (InputStream output = process.getInputStream()) {
        if (!process.waitFor(PROGRAM_MS_MAX, TimeUnit.MILLISECONDS)) {
          return "";
        }
        Matcher fact =
            Pattern.compile(pattern)
                .matcher(new String(output.readAllBytes(), StandardCharsets.UTF_8));
        return fact.find() ? fact.group(1) : "";
      } finally {
        process.destroyForcibly();
      }
    } catch (IOException unknown) {
      return "";
    } catch (InterruptedException cause) {
      throw Engine.cancelled();
    }
  }
}
