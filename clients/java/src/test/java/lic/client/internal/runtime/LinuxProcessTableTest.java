package lic.client.internal.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import lic.client.internal.json.JsonObject;
import lic.client.internal.servers.ProcessTable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(value = OS.LINUX, disabledReason = "needs /proc")
@Timeout(60)
class LinuxProcessTableTest {
  private static final long OWN_ID = 42;

  private final ProcessTable real = LinuxProcessTable.forSystem("Linux");
  private final List<Process> children = new ArrayList<>();

  /** Stands for a {@code /proc} that only root could set up. */
  @TempDir Path proc;

  private ProcessTable staged;

  @BeforeEach
  void stageProc() throws IOException {
    write("sys/kernel/random/boot_id", "0b00710d-0000-4000-8000-000000000001\n");
    write("sys/kernel/hostname", "desk\n");
    Files.createDirectories(proc.resolve("42/ns"));
    Files.createSymbolicLink(proc.resolve("42/ns/pid"), Path.of("pid:[4026531836]"));
    Files.createSymbolicLink(proc.resolve("self"), Path.of("42"));
    mountWith("rw");
    staged = new LinuxProcessTable(proc, OWN_ID);
  }

  @AfterEach
  void killChildren() {
    children.forEach(Process::destroyForcibly);
  }

  private void write(String path, String text) throws IOException {
    Files.createDirectories(proc.resolve(path).getParent());
    Files.writeString(proc.resolve(path), text, StandardCharsets.ISO_8859_1);
  }

  private void mountWith(String options) throws IOException {
    write("42/mountinfo", "23 28 0:22 / " + proc + " rw,nosuid - proc proc " + options + "\n");
  }

  private boolean hasEndedWith(String nameAndState, int threads) throws IOException {
    write("7/stat", "7 " + nameAndState + " 1".repeat(16) + " " + threads + " 0 5\n");
    return staged.hasEnded(7);
  }

  private Process start(String script) throws IOException {
    Process child = new ProcessBuilder("sh", "-c", script).start();
    children.add(child);
    return child;
  }

  private static void awaitStat(long id, String part) throws Exception {
    while (!Files.readString(Path.of("/proc/" + id + "/stat")).contains(part)) {
      assertFalse(Thread.interrupted(), "the time is over");
      Thread.yield();
    }
  }

  @Test
  void knowsARunningProcessFromAKilledOne() throws Exception {
    Process child = start("exec cat");
    assertFalse(real.hasEnded(child.pid()));
    child.destroyForcibly().waitFor();
    assertTrue(real.hasEnded(child.pid()));
  }

  @Test
  void takesAZombieForEnded() throws Exception {
    // The parent becomes cat, which never collects its child.
    Process parent = start("exec 3<&0; cat <&3 & echo $!; exec cat");
    long id = Long.parseLong(parent.inputReader().readLine());
    awaitStat(parent.pid(), "(cat)");
    assertFalse(real.hasEnded(id));
    assertTrue(ProcessHandle.of(id).orElseThrow().destroyForcibly());
    awaitStat(id, ") Z ");
    assertTrue(real.hasEnded(id));
  }

  @Test
  void takesAStoppedProcessForAlive() throws Exception {
    Process child = start("kill -STOP $$");
    awaitStat(child.pid(), ") T ");
    assertFalse(real.hasEnded(child.pid()));
  }

  @Test
  void takesNeitherItselfNorAnImpossibleIdForEnded() {
    long ownId = ProcessHandle.current().pid();
    assertEquals(ownId, real.own().orElseThrow().whole("id"));
    for (long id : List.of(ownId, 0L, -1L, 1L << 31, Long.MAX_VALUE)) {
      assertFalse(real.hasEnded(id), "process " + id);
    }
  }

  @Test
  void trustsAMissingEntryOnlyIfNoProcessIsHidden() throws IOException {
    assertTrue(staged.hasEnded(7));
    for (String options : List.of("rw,hidepid=2", "rw,gid=9,hidepid=invisible")) {
      mountWith(options);
      assertFalse(staged.hasEnded(7), options);
    }
    write("42/mountinfo", "");
    assertFalse(staged.hasEnded(7));
    Files.delete(proc.resolve("42/mountinfo"));
    assertFalse(staged.hasEnded(7));
  }

  @Test
  void readsTheStateAfterTheNameAndCountsTheThreads() throws IOException {
    assertTrue(hasEndedWith("(a) S \u00ff) Z", 1));
    assertTrue(hasEndedWith("(a) X", 0));
    assertFalse(hasEndedWith("(a) Z 1) S", 1));
    assertFalse(hasEndedWith("(a) Z", 2));
    write("7/stat", "7 (a) Z");
    assertFalse(staged.hasEnded(7));
    Files.delete(proc.resolve("7/stat"));
    assertFalse(staged.hasEnded(7));
  }

  @Test
  void hashesTheBootTheNamespaceAndThePresentHostName() throws IOException {
    JsonObject own = staged.own().orElseThrow();
    assertEquals("XcE289-X3fZfHVIe0fx71NvMrNI7MVrhXJ9zVQ4mSI8", own.text("machine"));
    assertEquals(OWN_ID, own.whole("id"));
    write("sys/kernel/hostname", "renamed\n");
    assertFalse(staged.own().orElseThrow().has("machine", own.text("machine")));
  }

  @Test
  void namesNoProcessInDoubt() throws IOException {
    var inOtherNamespace = new LinuxProcessTable(proc, OWN_ID + 1);
    assertEquals(Optional.empty(), inOtherNamespace.own());
    assertFalse(inOtherNamespace.hasEnded(7));
    assertEquals(Optional.empty(), LinuxProcessTable.forSystem("Mac OS X").own());
    write("sys/kernel/random/boot_id", "\n");
    assertEquals(Optional.empty(), staged.own());
    Files.delete(proc.resolve("sys/kernel/random/boot_id"));
    assertEquals(Optional.empty(), staged.own());
  }
}
