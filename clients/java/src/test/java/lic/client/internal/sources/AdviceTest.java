package lic.client.internal.sources;

import static lic.client.testing.Failures.assertFails;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import lic.client.Activation;
import lic.client.LicenseClient;
import lic.client.Source;
import lic.client.internal.json.JsonObject;
import lic.client.internal.json.JsonParser;
import lic.client.internal.site.Disk;
import lic.client.testing.FakeService;
import lic.client.testing.Signer;
import org.junit.jupiter.api.Test;

/** What a user learns, and can still do, when an activation does not work. */
class AdviceTest extends ActivatedDesktop {
  private static final String KEY =
      "If you have a license key, enter it in the product. If all its activation slots are in"
          + " use, release a machine on the ";

  private static JsonObject withLicense(JsonObject record, String field, Object value) {
    JsonObject license = Signer.changed(JsonParser.object(record.text("license")), field, value);
    return record.with("license", license.toString());
  }

  private void shipATrial(String terms) {
    desktop.trial =
        Signer.changed(Signer.localLicense("\"count\":1," + terms), "id", "T").toString();
    restart();
  }

  @Test
  void advisesTheKeyBeforeAnyActivation() throws IOException {
    Files.delete(file);
    String advice = KEY + "customer page at " + desktop.activation + ".";
    assertDenied("SERVERS_NOT_CONFIGURED", "This product is not activated. " + advice + " No ");
    shipATrial("\"expiresAt\":\"2029-01-01\"");
    assertDenied("EXPIRED", advice + " Tried: ");
  }

  @Test
  void prefersTheActivationsEndToTheTrials() throws IOException {
    shipATrial("\"expiresAt\":\"2030-01-05\"");
    Files.delete(file);
    checkout().close();
    Files.writeString(file, recordOf(0).toString());
    goTo(35);
    service.answer = refusing("NEEDS_CLERK");
    assertDenied("EXPIRED", "could not be refreshed. No. Tried: ");
    assertDenied("EXPIRED", "trial (EXPIRED)");
  }

  @Test
  void startsTheTrialBesideTheFilesOfAnotherMachineOrKey() throws IOException {
    String foreign = withLicense(recordOf(0), "hostId", "host:m0123456789abcdef").text("license");
    Files.writeString(file.resolveSibling("activated-ACME-1.k2.lic"), foreign);
    String unsigned = recordOf(0).text("license").replace("Contoso", "Other");
    Files.writeString(file, recordOf(0).with("license", unsigned).toString());
    assertDenied(
        "HOST_ID_MISMATCH", "or this machine's host id has changed. " + KEY + "customer page");
    shipATrial("\"days\":30");
    assertEquals(Source.Kind.TRIAL, checkout().source().kind());
    desktop.activation = null;
    desktop.trial = null;
    restart();
    assertDenied("HOST_ID_MISMATCH", KEY + "vendor's customer page. This machine's host id");
  }

  @Test
  void acceptsARefundBesideANewKey() throws IOException {
    goTo(25);
    assertTrue(activation().isRunningOut());
    service.answer = refusing("SALE_ENDED");
    assertFails("SALE_ENDED", sources.activations()::refresh);
    restart();
    assertEquals(Optional.of("SALE_ENDED"), activation().problem());
    service.answer = FakeService.sending("<html>");
    assertFails("ACTIVATION_UNAVAILABLE", sources.activations()::refresh);
    assertFalse(activation().isRunningOut());
    JsonObject bought = withLicense(recordOf(25), "id", "ACME-2").with("licenseId", "ACME-2");
    service.answer = FakeService.sending(bought);
    sources.activations().activate("key");
    var answers = List.of(refusing("SALE_ENDED"), service.answer).iterator();
    service.answer = client -> answers.next().to(client);
    assertEquals(
        List.of(Optional.of("SALE_ENDED"), Optional.empty()),
        sources.activations().refresh().stream().map(Activation::problem).toList());
  }

  @Test
  void reportsTheHostIdInARefresh() {
    goTo(2);
    sources.activations().refresh();
    JsonObject body = JsonParser.object(service.lastBody);
    assertEquals(Set.of("token", "vendorKeys", "hostId", "cardsVary"), body.names());
    assertEquals(LicenseClient.hostId(), body.text("hostId"));
  }

  @Test
  void releasesThePlaceOfAnUnsupportedTerm() throws IOException {
    Files.delete(file);
    String license = Signer.localLicense("\"count\":1,\"lingerSeconds\":5").toString();
    service.answer = FakeService.sending(recordOf(0).with("license", license));
    assertFails("LICENSE_TERM_UNSUPPORTED", () -> sources.activations().activate("key"));
    for (String name : List.of("activated-ACME-1.paused", "activated-ACME-1.k2.attempt")) {
      Files.writeString(file.resolveSibling(name), "1");
    }
    service.answer = FakeService.sending("{\"isReleased\":true}");
    restart().activations().deactivate("ACME-1");
    assertEquals(List.of(), Disk.list(file.getParent(), name -> true));
  }
}
