package lic.client.internal.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import lic.client.internal.runtime.ProxyFallbackDialer.Outcome;
import lic.client.internal.servers.Address;
import org.junit.jupiter.api.Test;

class ProxyFallbackDialerTest {
  /** A client with seats keeps asking the vendor's service for as long as a refusal stands. */
  @Test
  void forgetsARefusalOnceAnotherAddressHasAcceptedTheProof() {
    var dialer = new ProxyFallbackDialer(null, new AtomicBoolean(), () -> null, () -> {});
    var first = new Address("tls", "first", 443);
    dialer.note(first, Outcome.REFUSED);
    assertEquals(Optional.of(first), dialer.find(Outcome.REFUSED));
    dialer.verified(new Address("tls", "second", 443));
    assertEquals(Optional.empty(), dialer.find(Outcome.REFUSED));
  }

  @Test
  void suspectsNotTheFirstConnectionAfterAnOutageButTheSecond() {
    var dialer = new ProxyFallbackDialer(null, new AtomicBoolean(), () -> null, () -> {});
    var address = new Address("tls", "first", 443);
    dialer.dialFailed(address, false);
    dialer.accepted(address);
    dialer.secured(address);
    assertEquals(Optional.empty(), dialer.find(Outcome.SILENT));
    dialer.secured(address);
    assertEquals(Optional.of(address), dialer.find(Outcome.SILENT));
  }
}
