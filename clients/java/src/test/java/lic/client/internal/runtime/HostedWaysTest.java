package lic.client.internal.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import lic.client.internal.runtime.HostedWays.Outcome;
import lic.client.internal.servers.Address;
import org.junit.jupiter.api.Test;

class HostedWaysTest {
  /** A client with seats keeps asking the vendor's service for as long as a refusal stands. */
  @Test
  void forgetsARefusalOnceAnotherAddressHasAcceptedTheProof() {
    var ways = new HostedWays(null, new AtomicBoolean(), () -> null, () -> {});
    var first = new Address("tls", "first", 443);
    ways.note(first, Outcome.REFUSED);
    assertEquals(Optional.of(first), ways.find(Outcome.REFUSED));
    ways.verified(new Address("tls", "second", 443));
    assertEquals(Optional.empty(), ways.find(Outcome.REFUSED));
  }

  @Test
  void suspectsNotTheFirstConnectionAfterAnOutageButTheSecond() {
    var ways = new HostedWays(null, new AtomicBoolean(), () -> null, () -> {});
    var address = new Address("tls", "first", 443);
    ways.dialFailed(address, false);
    ways.accepted(address);
    ways.secured(address);
    assertEquals(Optional.empty(), ways.find(Outcome.SILENT));
    ways.secured(address);
    assertEquals(Optional.of(address), ways.find(Outcome.SILENT));
  }
}
