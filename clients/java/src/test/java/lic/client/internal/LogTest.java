package lic.client.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.OutputStream;
import java.io.PrintStream;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;

class LogTest {
  @Test
  void dropsLinesWhileItsReaderIsStalled() throws InterruptedException {
    var mayRead = new Semaphore(0);
    var read = new LinkedBlockingQueue<String>();
    PrintStream before = System.err;
    System.setErr(
        new PrintStream(OutputStream.nullOutputStream()) {
          @Override
          public void print(String lines) {
            read.add(lines);
            mayRead.acquireUninterruptibly();
          }
        });
    try {
      var log = new Log("stderr");
      log.write("first");
      assertTrue(read.take().contains("first"));
      for (int at = 0; at < 1000; at++) {
        log.write("x".repeat(1000));
      }
      log.flush(1);
      mayRead.release(2);
      assertEquals(Log.WAITING_CHARS_MAX, read.take().length(), 1100);
    } finally {
      System.setErr(before);
    }
  }
}
