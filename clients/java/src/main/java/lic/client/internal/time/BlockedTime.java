package lic.client.internal.time;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The times in which the client's thread could not run, as in a suspended process or a pause of the
 * garbage collector. The client can read no answer in such a block, so its timeouts leave the block
 * out. Leases keep real time. All times are monotonic.
 */
public final class BlockedTime {
  /** How often the thread wakes while a call waits for an answer, so that it notices a block. */
  public static final double CHECK_EVERY_MS = 100;

  /** Neither the log nor an error mentions less blocked time than this. */
  public static final double NOTABLE_MS_MIN = 1000;

  /** The lateness of a step from which the thread counts as blocked. */
  private static final double LATENESS_MS_MIN = 50;

  /** The most by which blocks extend a wait, besides the longest one. So an outage still fails. */
  private static final double EXTENSION_MS_MAX = 60_000;

  /** How many blocks are remembered. Even the shortest ones then reach the longest extension. */
  private static final int BLOCKS_MAX = 2048;

  private record Block(double fromMs, double untilMs) {}

  private record Lengths(double totalMs, double longestMs) {}

  /** The newest first. */
  private final Deque<Block> blocks = new ArrayDeque<>();

  private double dueMs = Double.POSITIVE_INFINITY;

  /** The next step is due at this time, or earlier. */
  public void expectStep(double atMs) {
    dueMs = Math.min(dueMs, atMs);
  }

  /** Returns the length of the block that has delayed this step, or 0. */
  public double noteStep(double nowMs) {
    double fromMs = dueMs;
    dueMs = Double.POSITIVE_INFINITY;
    if (nowMs - fromMs < LATENESS_MS_MIN) {
      return 0;
    }
    blocks.addFirst(new Block(fromMs, nowMs));
    if (blocks.size() > BLOCKS_MAX) {
      blocks.removeLast();
    }
    return nowMs - fromMs;
  }

  /** By how much the blocks extend a wait that began at this time. */
  public double extensionMs(double sinceMs) {
    Lengths lengths = lengthsSince(sinceMs);
    return Math.min(lengths.totalMs, lengths.longestMs + EXTENSION_MS_MAX);
  }

  /** The sentence that begins the message of a timeout if most of the wait was blocked, or "". */
  public String advice(double sinceMs, double nowMs) {
    double blockedMs = lengthsSince(sinceMs).totalMs;
    double waitedMs = nowMs - sinceMs;
    if (blockedMs < Math.max(NOTABLE_MS_MIN, waitedMs / 2)) {
      return "";
    }
    return "The client's thread was blocked or suspended for "
        + Math.round(blockedMs / 1000)
        + " s of "
        + Math.round(waitedMs / 1000)
        + " s, and could not read responses. ";
  }

  private Lengths lengthsSince(double sinceMs) {
    double totalMs = 0;
    double longestMs = 0;
    for (Block block : blocks) {
      if (block.untilMs <= sinceMs) {
        break;
      }
      double lengthMs = block.untilMs - Math.max(block.fromMs, sinceMs);
      totalMs += lengthMs;
      longestMs = Math.max(longestMs, lengthMs);
    }
    return new Lengths(totalMs, longestMs);
  }
}
