package lic.client.internal;

import java.lang.System.Logger.Level;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import lic.client.internal.runtime.Threads;
import lic.client.internal.time.Clocks;

/**
 * Passes messages to the {@link System.Logger} {@code lic.client}. Its handlers are the product's
 * code, so only a thread of this class calls them, and never with a lock held.
 */
public final class SystemLog {
  /** A short run ends within this time, and is spared the start of the logging framework. */
  public static final long START_DELAY_MS = 3000;

  /** Messages are dropped while this much text waits for the handlers. */
  static final int WAITING_CHARS_MAX = 64 * 1024;

  private record Message(Level level, String text) {}

  private final Deque<Message> waiting = new ArrayDeque<>();
  private final double startsAtMs;
  private int waitingChars;
  private boolean isClosed;

  /** Null while no message waits. */
  private Thread sender;

  /** Holds messages back for this long, and drops them if it is closed meanwhile. */
  public SystemLog(long startDelayMs) {
    startsAtMs = Clocks.SYSTEM.now().monotonicMs() + startDelayMs;
  }

  /** Never blocks or throws. */
  synchronized void send(Level level, String text) {
    if (isClosed) {
      return;
    }
    if (waitingChars < WAITING_CHARS_MAX) {
      waiting.add(new Message(level, text));
      waitingChars += text.length();
    }
    try {
      if (sender == null) {
        sender = Threads.create("lic-logger", this::drain);
        sender.start();
      }
    } catch (OutOfMemoryError | SecurityException noThread) {
      // The next message tries again.
      sender = null;
    }
  }

  /** Accepts no more messages, and waits for the thread, since a container unloads its classes. */
  void close(long longestMs) {
    Thread busy;
    synchronized (this) {
      isClosed = true;
      if (delayLeftMs() > 0) {
        waiting.clear();
      }
      busy = sender;
      notifyAll();
    }
    try {
      if (busy != null) {
        TimeUnit.MILLISECONDS.timedJoin(busy, longestMs);
      }
    } catch (InterruptedException cause) {
      Thread.currentThread().interrupt();
    }
  }

  private void drain() {
    for (Message message = take(); message != null; message = take()) {
      try {
        System.Logger logger = System.getLogger("lic.client");
        boolean isHidden = message.level == Level.DEBUG || LoggingSetup.isDefault(logger);
        logger.log(isHidden ? Level.DEBUG : message.level, message.text);
      } catch (Throwable ignored) {
        continue;
      }
    }
  }

  /** Null ends the thread. */
  private synchronized Message take() {
    for (long leftMs = delayLeftMs(); leftMs > 0 && !isClosed; leftMs = delayLeftMs()) {
      try {
        wait(leftMs);
      } catch (InterruptedException ignored) {
        continue;
      }
    }
    Message message = waiting.poll();
    if (message == null) {
      sender = null;
    } else {
      waitingChars -= message.text.length();
    }
    return message;
  }

  private long delayLeftMs() {
    return (long) Math.ceil(startsAtMs - Clocks.SYSTEM.now().monotonicMs());
  }
}
