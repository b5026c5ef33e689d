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
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import lic.client.LicenseException;
import lic.client.internal.runtime.Engine;
import lic.client.internal.site.Disk;
import lic.client.internal.site.Site;

/** Reads the facts of this machine from the same places as the other clients. */
public final class Machine {
  private static final long PROGRAM_MS_MAX = 15_000;

  private final Site site;
  private HostFacts facts;

  /** Reads nothing yet. */
  public Machine(Site site) {
    this.site = site;
  }

  /** Throws {@code HOST_ID_UNKNOWN}. */
  public String hostId() {
    return knownId().orElseThrow(() -> new LicenseException("HOST_ID_UNKNOWN", describe()));
  }

  /** A sentence with the host id, or with the reason why there is none. */
  public String describe() {
    String none =
        site.isWindows()
            ? "The Windows registry can't be read, so this machine has no host id. Allow reg.exe or"
                + " PowerShell"
            : "This machine has no host id. Give it a machine id";
    return knownId()
        .map(id -> "This machine's host id is " + id + ".")
        .orElse(none + ", or request a license without a host id.");
  }

  /** Whether the host id has only the network cards that are up. */
  public boolean doCardsVary() {
    return facts().builtIn().cards().isEmpty();
  }

  /** Whether this is the named host. */
  public boolean isHost(String id) {
    return facts().isHost(id);
  }

  /**
   * Empty without a host id. Without its registry, Windows shows only the cards that are up, and a
   * dock changes those.
   */
  public Optional<String> knownId() {
    return site.isWindows() && facts().machineId().isEmpty() ? Optional.empty() : facts().hostId();
  }

  private synchronized HostFacts facts() {
    facts = facts == null ? readFacts() : facts;
    return facts;
  }

  /** A fact that can't be read is empty. */
  private HostFacts readFacts() {
    if (site.isWindows()) {
      return new HostFacts(
          registry("SOFTWARE\\Microsoft\\Cryptography", "MachineGuid"),
          registry("SYSTEM\\HardwareConfig", "LastConfig"),
          List.of(),
          List.of(),
          macs(),
          List.of());
    } else if (site.osName().startsWith("Mac")) {
      String id =
          printed(
              "\"IOPlatformUUID\" = \"([^\"]+)\"",
              "/usr/sbin/ioreg",
              "-rd1",
              "-c",
              "IOPlatformExpertDevice");
      return new HostFacts(id, "", List.of(), List.of(), macs(), List.of());
    }
    return linuxFacts(Path.of("/"), macs());
  }

  static HostFacts linuxFacts(Path root, List<String> macs) {
    Path cards = root.resolve("sys/class/net");
    Path disks = root.resolve("sys/block");
    var removable =
        new ArrayList<>(devices(cards, one -> isRemovable(one) ? cardAddress(one) : ""));
    removable.addAll(devices(disks, one -> isRemovable(one) ? diskSerial(one) : ""));
    return new HostFacts(
        firstText(root, "etc/machine-id", "var/lib/dbus/machine-id"),
        firstText(root, "sys/class/dmi/id/product_uuid"),
        devices(cards, Machine::cardAddress),
        devices(disks, Machine::diskSerial),
        macs,
        removable);
  }

  private static boolean isRemovable(Path entry) {
    try {
      for (Path at = entry.resolve("device").toRealPath();
          at.getParent() != null;
          at = at.getParent()) {
        if (at.getFileName().toString().matches("usb\\d+")
            || firstText(at, "removable").equals("removable")) {
          return true;
        }
      }
      return firstText(entry, "device/type").equals("SD");
    } catch (IOException noDevice) {
      return false;
    }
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

  private static List<String> devices(Path directory, Function<Path, String> read) {
    try {
      return Disk.list(directory, name -> true).stream()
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

  /** A policy may forbid {@code reg.exe}. */
  private String registry(String key, String name) {
    String root = site.variable("SystemRoot", "C:\\Windows");
    String value =
        printed(
            name + "\\s+REG_SZ\\s+(\\S+)",
            root + "\\System32\\reg.exe",
            "query",
            "HKLM\\" + key,
            "/v",
            name,
            "/reg:64");
    if (!value.isEmpty()) {
      return value;
    }
    // A 32-bit JVM would start a PowerShell that sees another registry.
    String system =
        site.variable("PROCESSOR_ARCHITEW6432", "").isEmpty() ? "\\System32" : "\\Sysnative";
    return printed(
        "(?m)^([{}\\p{XDigit}-]{32,})\\s*$",
        root + system + "\\WindowsPowerShell\\v1.0\\powershell.exe",
        "-NoProfile",
        "-NonInteractive",
        "-Command",
        "(Get-ItemProperty 'HKLM:\\" + key + "')." + name);
  }

  /** The programs print less than a pipe holds. */
  private static String printed(String pattern, String... command) {
    try {
      Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
      try (InputStream output = process.getInputStream()) {
        process.getOutputStream().close();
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
