package lic.client.internal.sources;

import static lic.client.testing.Failures.assertFails;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import lic.client.Health;
import org.junit.jupiter.api.Test;

class HostedWatchTest extends ActivatedDesktop {
  @Test
  void reportsTheRefusalOfAKeyAndAsksTheServiceOnlyWhenItMay() throws IOException {
    Files.delete(file);
    desktop.env.put("ACME_LICENSE_KEY", "KEY");
    var watch = new SourceWatch(restart(), threads);
    service.answer = refusing("SALE_ENDED");
    watch.check(Sources.Vendor.MAY_BE_ASKED);
    clocks.advance(60_000);
    watch.check(Sources.Vendor.NOT_ASKED);
    assertEquals("SALE_ENDED", watch.current().error().orElseThrow().code());
    assertEquals(1, service.heads.size());
    assertFails("SALE_ENDED", sources::connect);
  }

  @Test
  void aRefreshRevivesAnExpiredActivation() {
    var watch = new SourceWatch(sources, threads);
    goTo(40);
    watch.check(Sources.Vendor.NOT_ASKED);
    assertEquals("EXPIRED", watch.current().error().orElseThrow().code());
    watch.check(Sources.Vendor.MAY_BE_ASKED);
    assertEquals(Health.State.AVAILABLE, watch.current().state());
  }
}
