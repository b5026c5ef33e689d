import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import lic.client.LicenseClient;
import lic.client.LicenseException;
import lic.client.Request;

/** As workers.mjs, with a thread for each worker. */
final class Workers {
  private static final AtomicInteger FAILURES = new AtomicInteger();

  private Workers() {}

  public static void main(String[] args) throws InterruptedException {
    int workers = Integer.parseInt(args[0]);
    int turns = Integer.parseInt(args[1]);
    try (var client = LicenseClient.builder("acme", System.getenv("LIC_VENDOR_KEY")).build()) {
      final long startNs = System.nanoTime();
      List<Thread> threads =
          Stream.generate(() -> new Thread(() -> work(client, turns))).limit(workers).toList();
      threads.forEach(Thread::start);
      for (Thread thread : threads) {
        thread.join();
      }
      System.out.println(FAILURES + " " + (System.nanoTime() - startNs) / 1_000_000);
    }
  }

  private static void work(LicenseClient client, int turns) {
    for (int turn = 0; turn < turns; turn++) {
      try {
        client.checkout(Request.of("compare")).close();
      } catch (LicenseException error) {
        FAILURES.incrementAndGet();
      }
    }
  }
}
