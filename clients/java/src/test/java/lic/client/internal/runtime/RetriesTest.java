package lic.client.internal.runtime;

import static lic.client.testing.Failures.assertFails;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import lic.client.internal.json.JsonObject;
import lic.client.internal.site.Site;
import lic.client.testing.FakeService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class RetriesTest {
  private static final double HOUR_MS = 3_600_000;

  private final FakeService service = new FakeService();

  RetriesTest() throws IOException {}

  @AfterEach
  void stop() throws IOException {
    service.close();
  }

  private VendorService client() {
    var url = VendorService.parse(service.at("http://127.0.0.1"));
    return new VendorService(url, null, new Site(Map.of(), "Linux"));
  }

  private static String post(VendorService to) {
    return to.post("/v1/activate", JsonObject.EMPTY, Retries.forUser(HOUR_MS));
  }

  /** Later requests succeed. */
  private void answerOnce(String text) {
    service.answer =
        client -> {
          service.answer = FakeService.sending("{}");
          FakeService.write(client, text);
        };
  }

  @Test
  void doublesThePauseUpToTwoSeconds() {
    assertEquals(
        List.of(250.0, 500.0, 1000.0, 2000.0, 2000.0),
        IntStream.range(0, 5).mapToObj(retries -> Retries.backoffMs(retries, 0)).toList());
    assertEquals(2500, Retries.backoffMs(9999, 1));
  }

  @Test
  void repeatsAfterATemporaryStatusOrHalfAnAnswer() {
    for (String text : List.of("502 Bad\r\n\r\n", "200 OK\r\nContent-Length: 9\r\n\r\n{")) {
      answerOnce("HTTP/1.1 " + text);
      assertEquals("{}", post(client()));
    }
  }

  @Test
  void repeatsNoDecisionAndNothingThatWouldBeginTooLate() {
    Map.of(
            "500 Error\r\n\r\n", "ACTIVATION_UNAVAILABLE",
            "302 Found\r\nLocation: /login\r\n\r\n", "ACTIVATION_UNAVAILABLE",
            "429 Wait\r\nRetry-After: 3601\r\n\r\n", "ACTIVATION_UNAVAILABLE",
            "503 No\r\n\r\n{\"error\":{\"code\":\"NEEDS_CLERK\",\"message\":\"\"}}", "NEEDS_CLERK")
        .forEach(
            (text, code) -> {
              answerOnce("HTTP/1.1 " + text);
              assertFails(code, () -> post(client()));
            });
  }

  @Test
  void repeatsARefusedConnectionOnlyForAJob() {
    Breakdown refused = Breakdown.of(new ConnectException(), false);
    assertTrue(Retries.forJob(1000).allows(refused, 1000));
    assertFalse(Retries.forJob(1000).allows(refused, 1001));
    assertFalse(Retries.forUser(1000).allows(refused, 0));
    assertFalse(Retries.forJob(1000).allows(Breakdown.of(new UnknownHostException(), false), 0));
  }

  @Test
  void cutsAPauseShortForACallThatIsGivenUp() throws Exception {
    for (String code : List.of("CANCELLED", "CLOSED")) {
      answerOnce("HTTP/1.1 503 Wait\r\nRetry-After: 3000\r\nContent-Length: 0\r\n\r\n");
      VendorService to = client();
      var call = new FutureTask<>(() -> assertFails(code, () -> post(to)));
      Thread caller = new Threads().start("caller", call);
      service.ends.acquire();
      Runnable giveUp = code.equals("CLOSED") ? to::close : caller::interrupt;
      giveUp.run();
      call.get();
    }
  }

  @Test
  void takesARefusalForOneBesideAnAddressWithoutARoute() {
    var refused = new ConnectException("Connection refused");
    var noRoute = new SocketException("Network is unreachable");
    IOException failure = AddressRace.mostTelling(List.of(refused, noRoute));
    assertEquals(Breakdown.REFUSED, Breakdown.of(failure, false));
  }
}
