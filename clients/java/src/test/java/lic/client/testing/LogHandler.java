package lic.client.testing;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/** A product's handler for the client's logger. It is installed until it is closed. */
public final class LogHandler extends Handler implements AutoCloseable {
  /** What it has been given, oldest first. */
  public final BlockingQueue<LogRecord> records = new LinkedBlockingQueue<>();

  private final Logger logger = Logger.getLogger("lic.client");
  private final Runnable afterEach;

  /** {@code afterEach} may block or throw. */
  public LogHandler(Runnable afterEach) {
    this.afterEach = afterEach;
    logger.setLevel(Level.ALL);
    logger.addHandler(this);
  }

  /** Waits for the next message that contains this text. */
  public String next(String text) throws InterruptedException {
    String message;
    do {
      message = records.take().getMessage();
    } while (!message.contains(text));
    return message;
  }

  @Override
  public void publish(LogRecord record) {
    records.add(record);
    afterEach.run();
  }

  @Override
  public void flush() {}

  @Override
  public void close() {
    logger.removeHandler(this);
    logger.setLevel(null);
  }
}
