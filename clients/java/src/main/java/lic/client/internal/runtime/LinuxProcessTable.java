package lic.client.internal.runtime;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import lic.client.internal.json.JsonObject;
import lic.client.internal.license.Encodings;
import lic.client.internal.servers.ProcessTable;

/**
 * Reads {@code /proc}, since Java has no {@code kill(pid, 0)}. {@link ProcessHandle} can't serve:
 * it takes a zombie for alive, and a process that it fails to read for absent.
 */
final class LinuxProcessTable implements ProcessTable {
  /** In a process's {@code stat}, counted from the state, which follows its name. */
  private static final int THREADS_FIELD = 17;

  /** In a line of {@code mountinfo}. */
  private static final int MOUNT_POINT_FIELD = 4;

  private final Path proc;
  private final long ownId;

  LinuxProcessTable(Path proc, long ownId) {
    this.proc = proc;
    this.ownId = ownId;
  }

  /** On other systems, Java can't get the id of the boot without starting a program. */
  static ProcessTable forSystem(String osName) {
    return osName.equals("Linux")
        ? new LinuxProcessTable(Path.of("/proc"), ProcessHandle.current().pid())
        : ProcessTable.UNKNOWN;
  }

  @Override
  public Optional<JsonObject> own() {
    try {
      String boot =
          Files.readString(proc.resolve("sys/kernel/random/boot_id")).replaceAll("\\s", "");
      String namespace = Files.readSymbolicLink(proc.resolve("self/ns/pid")).toString();
      String host =
          Files.readString(proc.resolve("sys/kernel/hostname")).replaceFirst("\\n\\z", "");
      if (boot.isEmpty() || namespace.isEmpty() || !showsOwnNamespace()) {
        return Optional.empty();
      }
      String facts = String.join("\n", "lic-machine-1", boot, namespace, host);
      String digest = Encodings.sha256(facts.getBytes(StandardCharsets.UTF_8));
      String machine = Encodings.base64url(HexFormat.of().parseHex(digest));
      return Optional.of(JsonObject.EMPTY.with("machine", machine).with("id", ownId));
    } catch (IOException | SecurityException unreadable) {
      return Optional.empty();
    }
  }

  @Override
  public boolean hasEnded(long id) {
    if (id < 1 || id > Integer.MAX_VALUE || id == ownId) {
      return false;
    }
    Path entry = proc.resolve(Long.toString(id));
    try {
      boolean seemsEnded = Files.notExists(entry) ? showsAllUsers() : isZombie(entry);
      return seemsEnded && showsOwnNamespace();
    } catch (IOException | SecurityException unreadable) {
      return false;
    }
  }

  private boolean showsOwnNamespace() throws IOException {
    return Files.readSymbolicLink(proc.resolve("self")).toString().equals(Long.toString(ownId));
  }

  /** With the mount option {@code hidepid}, a living process may have no entry. */
  private boolean showsAllUsers() throws IOException {
    List<String> mounts =
        readBytewise(proc.resolve("self/mountinfo")).lines().filter(this::mountsProc).toList();
    return !mounts.isEmpty()
        && mounts.stream().allMatch(line -> line.contains(" - proc ") && !line.contains("hidepid"));
  }

  private boolean mountsProc(String line) {
    String[] fields = line.split(" ");
    return fields.length > MOUNT_POINT_FIELD && fields[MOUNT_POINT_FIELD].equals(proc.toString());
  }

  /** A process whose main thread has exited has the same state, but further threads. */
  private static boolean isZombie(Path entry) throws IOException {
    String stat = readBytewise(entry.resolve("stat"));
    String[] fields = stat.substring(stat.lastIndexOf(')') + 1).strip().split(" ");
    return fields.length > THREADS_FIELD
        && fields[0].matches("[ZX]")
        && fields[THREADS_FIELD].matches("[01]");
  }

  /** The names of processes and mount points may have any bytes. */
  private static String readBytewise(Path file) throws IOException {
    return Files.readString(file, StandardCharsets.ISO_8859_1);
  }
}
