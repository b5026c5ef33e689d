package lic.client.internal.runtime;

import static lic.client.testing.Failures.assertFails;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.HostnameVerifier;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import lic.client.internal.json.JsonObject;
import lic.client.testing.FakeService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VendorServiceTest {
  /** This context has and trusts a certificate for vendor.test and 127.0.0.1. */
  private static SSLContext vendor;

  private final FakeService service = new FakeService();
  private final SSLContext platform = SSLContext.getDefault();
  private final HostnameVerifier verifier = HttpsURLConnection.getDefaultHostnameVerifier();

  VendorServiceTest() throws Exception {}

  @BeforeAll
  static void makeCertificate(@TempDir Path directory) throws Exception {
    String options =
        "-genkeypair -keyalg EC -keystore keys -storepass secret -dname CN=vendor"
            + " -ext san=dns:vendor.test,ip:127.0.0.1 -J-XX:TieredStopAtLevel=1";
    var command = new ArrayList<>(List.of(options.split(" ")));
    command.add(0, Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
    assertEquals(0, new ProcessBuilder(command).directory(directory.toFile()).start().waitFor());
    var store = KeyStore.getInstance(directory.resolve("keys").toFile(), "secret".toCharArray());
    var keys = KeyManagerFactory.getInstance("PKIX");
    keys.init(store, "secret".toCharArray());
    var trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(store);
    vendor = SSLContext.getInstance("TLS");
    vendor.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
  }

  @AfterEach
  void restore() throws IOException {
    service.close();
    SSLContext.setDefault(platform);
    HttpsURLConnection.setDefaultHostnameVerifier(verifier);
  }

  private static VendorService at(String url, HttpProxy proxy) {
    return new VendorService(VendorService.parse(url), proxy);
  }

  private static String post(VendorService to) {
    return to.post("/v1/activate", JsonObject.EMPTY);
  }

  private static void assertUnavailable(String cause, VendorService to) {
    assertContains(cause, assertFails("ACTIVATION_UNAVAILABLE", () -> post(to)).getMessage());
  }

  private static void assertContains(String part, String text) {
    assertTrue(text.contains(part), text);
  }

  private static void drip(Socket client, String beginning)
      throws IOException, InterruptedException {
    for (String next = beginning; ; next = "x") {
      FakeService.write(client, next);
      TimeUnit.MILLISECONDS.sleep(10);
    }
  }

  @Test
  void sendsOnlyToATrustedCertificateOfTheHost() throws Exception {
    service.tls = vendor;
    assertUnavailable("certification path", at(service.at("https://127.0.0.1"), null));
    SSLContext.setDefault(vendor);
    HttpsURLConnection.setDefaultHostnameVerifier((host, session) -> true);
    assertUnavailable("should be <localhost>", at(service.at("https://localhost"), null));
    assertEquals("{}", post(at(service.at("https://127.0.0.1") + "/cl\u00e9s//", null)));
    assertContains("POST /cl%C3%A9s/v1/activate ", service.nextHead());
  }

  @Test
  void reachesANameThatOnlyAProxyWithAPasswordKnows() throws Exception {
    assumeTrue(
        System.getProperty("jdk.net.hosts.file") != null,
        "needs jdk.net.hosts.file, to ask no DNS");
    service.tls = vendor;
    service.proxyStatus = 200;
    SSLContext.setDefault(vendor);
    var proxy = new HttpProxy(service.at("http://ann:p%40ss@127.0.0.1"));
    assertEquals("{}", post(at("https://vendor.test", proxy)));
    assertContains(
        "vendor.test:443\r\nProxy-Authorization: Basic YW5uOnBAc3M=", service.nextHead());
    assertFalse(service.nextHead().contains("Basic"));
    // The certificate is valid for the proxy's address, which must not count.
    assertUnavailable("should be <other.test>", at("https://other.test", proxy));
    service.proxyStatus = 407;
    assertUnavailable("407 (through the proxy http://127.0.0.1:", at("https://vendor.test", proxy));
  }

  @Test
  void endsADrippingAnswerAtTheDeadline() {
    for (String beginning : List.of("HTTP/1.1 200 OK\r\nName: ", "HTTP/1.1 200 OK\r\n\r\n")) {
      service.answer = client -> drip(client, beginning);
      var url = VendorService.parse(service.at("http://127.0.0.1"));
      assertUnavailable("did not answer within", new VendorService(url, null, 200));
    }
  }

  @Test
  void closesTheConnectionOfACallThatIsGivenUp() throws Exception {
    SSLContext.setDefault(vendor);
    FakeService.Answer inBody =
        client -> drip(client, "HTTP/1.1 200 OK\r\nContent-Length: 999999\r\n\r\n");
    for (String scheme : List.of("http", "https")) {
      for (String code : List.of("CANCELLED", "CLOSED")) {
        for (FakeService.Answer answer : List.of(FakeService.HANGING, inBody)) {
          service.tls = scheme.equals("https") ? vendor : null;
          service.answer = answer;
          VendorService to = at(service.at(scheme + "://127.0.0.1"), null);
          var call = new FutureTask<>(() -> assertFails(code, () -> post(to)));
          Thread caller = new Threads().start("caller", call);
          service.nextHead();
          Runnable giveUp = code.equals("CLOSED") ? to::close : caller::interrupt;
          giveUp.run();
          call.get();
          assertTrue(service.ends.tryAcquire(25, TimeUnit.SECONDS), scheme + " " + code);
        }
      }
    }
  }

  @Test
  void acceptsAnAnswerUpToItsLimit() {
    VendorService to = at(service.at("http://127.0.0.1"), null);
    service.answer = FakeService.sending(" ".repeat(VendorService.ANSWER_BYTES_MAX));
    assertEquals(VendorService.ANSWER_BYTES_MAX, post(to).length());
    service.answer = FakeService.sending(" ".repeat(VendorService.ANSWER_BYTES_MAX + 1));
    assertUnavailable("more than", to);
  }

  @Test
  void allowsPlainHttpOnlyOnLoopback() {
    for (String host : List.of("LOCALHOST", "127.255.0.1:1", "[::1]:65535")) {
      assertEquals("/a", VendorService.parse("http://" + host + "/a/").getPath());
    }
    for (String host : "127.0.0.1.test 127.0.0.256 localhost:0 localhost@a.test [::2]".split(" ")) {
      assertThrows(IllegalArgumentException.class, () -> VendorService.parse("http://" + host));
    }
  }
}
