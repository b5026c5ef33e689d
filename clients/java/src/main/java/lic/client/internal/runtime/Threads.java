package lic.client.internal.runtime;

import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** The client's threads. They are daemons, so they never keep a program alive. */
public final class Threads {
  private static final long LISTENER_THREAD_IDLE_SECONDS = 1;

  private Threads() {}

  /** Starts a thread. */
  public static Thread start(String name, Runnable body) {
    Thread thread = daemon(name, body);
    thread.start();
    return thread;
  }

  /** Calls the product's listeners in order. Its thread exists only while there are calls. */
  public static Executor forListeners() {
    return new ThreadPoolExecutor(
        0,
        1,
        LISTENER_THREAD_IDLE_SECONDS,
        TimeUnit.SECONDS,
        new LinkedBlockingQueue<>(),
        body -> daemon("lic-listeners", body));
  }

  private static Thread daemon(String name, Runnable body) {
    var thread = new Thread(body, name);
    thread.setDaemon(true);
    return thread;
  }
}
