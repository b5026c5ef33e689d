package lic.client.internal.runtime;

import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import lic.client.internal.servers.Connection;

/**
 * Finds the IP addresses of hosts, and remembers them for the time when the resolver is slow or
 * down (RFC 8767). The JVM reports a name that no longer exists like a resolver's failure, so only
 * another answer replaces an answer.
 */
final class Names {
  /** How long a lookup is waited for if the name has a previous answer. */
  private static final long WAIT_MS = 200;

  private static final Pattern NUMERIC = Pattern.compile("[\\d.]+|.*:.*");

  private final Map<String, List<InetAddress>> answers = new ConcurrentHashMap<>();

  /** Dials to one host share a lookup, since a lookup can't be cancelled. */
  private final Map<String, CompletableFuture<List<InetAddress>>> running =
      new ConcurrentHashMap<>();

  /**
   * Blocks, at most until {@code ended} is done. Throws an exception that names the resolver.
   *
   * @param onWaiting is called first if there is no previous answer
   */
  List<InetAddress> addressesOf(String host, Runnable onWaiting, CompletableFuture<?> ended)
      throws IOException, InterruptedException {
    if (NUMERIC.matcher(host).matches()) {
      return List.of(InetAddress.getAllByName(host));
    }
    boolean isKnown = answers.containsKey(host);
    if (!isKnown) {
      onWaiting.run();
    }
    String problem =
        await(
            CompletableFuture.anyOf(lookUp(host), ended),
            isKnown ? WAIT_MS : Connection.LOOKUP_MS_MAX);
    if (!answers.containsKey(host)) {
      throw new IOException(problem);
    }
    return answers.get(host);
  }

  /** Looks up, one by one in the background, the names that a failover may need. */
  void prefetch(List<String> hosts) {
    for (int at = 0; at < hosts.size(); at++) {
      String host = hosts.get(at);
      if (!answers.containsKey(host) && !NUMERIC.matcher(host).matches()) {
        List<String> later = hosts.subList(at + 1, hosts.size());
        lookUp(host).whenComplete((found, failure) -> prefetch(later));
        return;
      }
    }
  }

  /** Returns what to report if the lookup has left no answer. */
  private static String await(Future<?> lookup, long waitMs) throws InterruptedException {
    try {
      lookup.get(waitMs, TimeUnit.MILLISECONDS);
      return "the connection attempt was cancelled";
    } catch (ExecutionException failure) {
      return "the name does not resolve: the DNS resolver returned no address ("
          + failure.getCause().getMessage()
          + ")";
    } catch (TimeoutException late) {
      return "the DNS resolver did not answer within "
          + waitMs / 1000
          + " s; check this machine's name servers";
    }
  }

  /** Closing the client does not wait for this thread, which nothing can interrupt. */
  private CompletableFuture<List<InetAddress>> lookUp(String host) {
    var lookup = new CompletableFuture<List<InetAddress>>();
    var earlier = running.putIfAbsent(host, lookup);
    if (earlier != null) {
      return earlier;
    }
    try {
      Threads.create("lic-lookup", () -> ask(host, lookup)).start();
    } catch (OutOfMemoryError | SecurityException noThread) {
      running.remove(host);
      lookup.completeExceptionally(noThread);
    }
    return lookup;
  }

  private void ask(String host, CompletableFuture<List<InetAddress>> lookup) {
    try {
      answers.put(host, List.of(InetAddress.getAllByName(host)));
      running.remove(host);
      lookup.complete(answers.get(host));
    } catch (Throwable cause) {
      running.remove(host);
      lookup.completeExceptionally(cause);
    }
  }
}
