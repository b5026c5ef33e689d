package lic.client.internal.runtime;

import static lic.client.testing.Failures.assertFails;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.net.ssl.HostnameVerifier;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import lic.client.internal.json.JsonObject;
import lic.client.internal.site.Site;
import lic.client.testing.Certificates;
import lic.client.testing.FakeService;
import lic.client.testing.Repository;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

class VendorServiceTest {
  private static final Site NO_VARIABLES = new Site(Map.of(), "Linux");

  /** This context has and trusts a certificate for vendor.test, direct.test and 127.0.0.1. */
  private static SSLContext vendor;

  private final FakeService service = new FakeService();
  private final SSLContext platform = SSLContext.getDefault();
  private final HostnameVerifier verifier = HttpsURLConnection.getDefaultHostnameVerifier();

  VendorServiceTest() throws Exception {}

  @BeforeAll
  static void makeCertificate(@TempDir Path directory) throws Exception {
    vendor = Certificates.ofVendor(directory);
  }

  @AfterEach
  void restore() throws IOException {
    System.clearProperty("https.proxyHost");
    System.clearProperty("https.proxyPort");
    service.close();
    SSLContext.setDefault(platform);
    HttpsURLConnection.setDefaultHostnameVerifier(verifier);
  }

  private static VendorService at(String url, HttpProxy proxy) {
    return new VendorService(VendorService.parse(url), proxy, NO_VARIABLES);
  }

  /** The hosts file leads direct.test to loopback. A proxy of the site gets half of the time. */
  private VendorService behind(FakeService ofSite, HttpProxy option, int requestMsMax) {
    assumeTrue(
        System.getProperty("jdk.net.hosts.file") != null,
        "needs jdk.net.hosts.file, to ask no DNS");
    service.tls = vendor;
    SSLContext.setDefault(vendor);
    var site = new Site(Map.of("HTTPS_PROXY", ofSite.at("http://ann:secret@127.0.0.1")), "Linux");
    return new VendorService(
        VendorService.parse(service.at("https://direct.test")), option, site, requestMsMax);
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
    assertUnavailable("matching localhost", at(service.at("https://localhost"), null));
    assertEquals("{}", post(at(service.at("https://127.0.0.1") + "/cl\u00e9s//", null)));
    assertContains("POST /cl%C3%A9s/v1/activate ", service.nextHead());
  }

  @Test
  void advisesASignInAfterACertificateThatCannotBeVerified() {
    service.tls = vendor;
    assertUnavailable("has a captive portal", at(service.at("https://127.0.0.1"), null));
  }

  @Test
  void triesEveryAddressOfTheServiceAndOfAProxy() throws IOException {
    String hosts = System.getProperty("jdk.net.hosts.file");
    assumeTrue(hosts != null, "needs jdk.net.hosts.file, to ask no DNS");
    String lines = "127.0.0.2 several.test\n127.0.0.1 several.test\n";
    Files.writeString(Path.of(hosts), lines, StandardOpenOption.APPEND);
    service.tls = vendor;
    SSLContext.setDefault(vendor);
    assertUnavailable("matching several.test", at(service.at("https://several.test"), null));
    service.proxyStatus = 200;
    var proxy = new HttpProxy(service.at("http://several.test"));
    assertEquals("{}", post(at("https://vendor.test", proxy)));
  }

  @Test
  void readsAHeadWithAnyMixOfLineEndsAndNoByteMore() throws IOException {
    for (String rest : List.of("\n\n", "\r\n\n", "\n\r\n", "\nVia: a\r\n\n", "\r\nVia: a\n\r\n")) {
      String text = "HTTP/1.1 200 OK" + rest + "\nTLS";
      var input = new ByteArrayInputStream(text.getBytes(StandardCharsets.US_ASCII));
      assertEquals(200, HttpAnswer.statusOf(HttpAnswer.readHead(input)));
      assertEquals(4, input.available());
    }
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
    assertUnavailable("matching other.test", at("https://other.test", proxy));
    service.proxyStatus = 407;
    assertUnavailable("407 (through the proxy http://127.0.0.1:", at("https://vendor.test", proxy));
  }

  @Test
  void leavesTheLookupOfTheNameToTheProxy() throws IOException {
    String hosts = System.getProperty("jdk.net.hosts.file");
    assumeTrue(hosts != null, "needs jdk.net.hosts.file, to ask no DNS");
    service.proxyStatus = 403;
    assertUnavailable("403", at("https://new.test", new HttpProxy(service.at("http://127.0.0.1"))));
    // The JVM would remember for 10 s that a lookup has failed.
    Files.writeString(Path.of(hosts), "127.0.0.1 new.test\n", StandardOpenOption.APPEND);
    assertTrue(InetAddress.getByName("new.test").isLoopbackAddress());
  }

  @TestFactory
  Stream<DynamicTest> choosesTheProxyOfTheSite() {
    return Repository.testEach(
        "packages/core/vectors/proxies.json",
        vector -> {
          var env = new HashMap<String, String>();
          vector
              .object("environment")
              .toMap()
              .forEach((name, text) -> env.put(name, (String) text));
          var url = VendorService.parse(vector.text("url"));
          ProxyChoice choice = new VendorService(url, null, new Site(env, "Linux")).chooseProxy();
          HttpProxy chosen = choice.proxy();
          assertEquals(vector.has("via"), chosen != null, vector::toString);
          assertEquals(
              vector.textsIfAny("ignored"),
              List.copyOf(choice.ignored().keySet()),
              vector::toString);
          if (chosen != null) {
            JsonObject via = vector.object("via");
            assertEquals(
                via.text("host"),
                chosen.address.host().replaceAll("[\\[\\]]", ""),
                vector::toString);
            assertEquals(via.whole("port"), chosen.address.port(), vector::toString);
            assertEquals(via.text("credentials", null), chosen.credentials, vector::toString);
          }
        });
  }

  @Test
  void triesDirectlyOnlyIfTheProxyOfTheSiteHasNotLedToTheService() throws Exception {
    try (var proxy = new FakeService()) {
      proxy.proxyStatus = 200;
      proxy.tls = vendor;
      proxy.answer = client -> {};
      assertUnavailable("(through the proxy http://127.0.0.1:", behind(proxy, null, 30_000));
      proxy.proxyStatus = 403;
      var option = new HttpProxy(proxy.at("http://127.0.0.1"));
      assertUnavailable("403 (through the proxy", behind(proxy, option, 30_000));
      assertEquals(0, service.heads.size());
      assertEquals("{}", post(behind(proxy, null, 30_000)));
      service.answer = client -> {};
      assertUnavailable(
          "through the proxy of HTTPS_PROXY, java.io.IOException: refused with status 403;"
              + " directly, ",
          behind(proxy, null, 30_000));
    }
  }

  @Test
  void followsTheProxyOfTheJvmUnlessAVariableNamesOne() throws Exception {
    try (var proxy = new FakeService()) {
      proxy.proxyStatus = 200;
      proxy.tls = vendor;
      VendorService withVariable = behind(proxy, null, 30_000);
      System.setProperty("https.proxyHost", "127.0.0.1");
      System.setProperty(
          "https.proxyPort", Integer.toString(URI.create(proxy.at("http://a")).getPort()));
      assertEquals("{}", post(at("https://vendor.test", null)));
      assertContains("\r\nUser-Agent: lic-java\r\n", proxy.nextHead());
      assertEquals("HTTPS_PROXY", withVariable.chooseProxy().origin());
      proxy.proxyStatus = 403;
      assertEquals("{}", post(at(service.at("https://direct.test"), null)));
      assertUnavailable("through the proxy of the JVM", at("https://vendor.test", null));
    }
  }

  @Test
  void advisesOnProxiesWithoutQuotingAPassword() throws IOException {
    assumeTrue(
        System.getProperty("jdk.net.hosts.file") != null,
        "needs jdk.net.hosts.file, to ask no DNS");
    service.proxyStatus = 407;
    var endings =
        Map.of(
            "",
            "If this network requires a proxy, set HTTPS_PROXY.",
            "https://ivo:r@ven22@gate.test",
            "https_proxy is ignored: only http:// proxies are supported.",
            "http://ivo:ven22",
            "https_proxy is ignored: it is not http://[user:password@]host:port.",
            service.at("http://WERK\\ivo:r@ven22#%@127.0.0.1"),
            "refused with status 407; directly, ");
    endings.forEach(
        (value, ending) -> {
          var site = new Site(Map.of("https_proxy", value), "Linux");
          var to = new VendorService(VendorService.parse("https://vendor.test"), null, site);
          String message = assertFails("ACTIVATION_UNAVAILABLE", () -> post(to)).getMessage();
          assertContains(ending, message);
          assertFalse(message.contains("ven22"), message);
        });
  }

  @Test
  void leavesHalfOfTheTimeAfterASilentProxy() throws Exception {
    try (var proxy = new FakeService()) {
      proxy.answer = FakeService.HANGING;
      service.answer = FakeService.HANGING;
      assertUnavailable("within 1 s; directly, it did not answer", behind(proxy, null, 1200));
    }
  }

  @Test
  void namesTheTargetOfARedirectWithoutItsSecrets() {
    String location = "https://ann:secret@new.test/\u001bv1?key=secret";
    service.answer =
        client ->
            FakeService.write(client, "HTTP/1.1 308 Moved\r\nlocation: " + location + "\r\n\r\n");
    assertUnavailable(
        ": it redirects to https://new.test/v1. If this network has a captive portal",
        at(service.at("http://127.0.0.1"), null));
  }

  @Test
  void readsEachFramingOfAnAnswer() throws IOException {
    String ok = "HTTP/1.1 200 OK\r\n";
    String chunked = ok + "transfer-encoding: Chunked\r\n\r\n";
    for (String whole :
        List.of(
            "HTTP/1.1 103 Hints\r\n\r\n"
                + ok
                + "Content-Length: 13\r\n\r\n{\"a\":\"b\u00e9cd\"}more",
            chunked + "A;name\r\n{\"a\":\"b\u00e9c\r\n3\r\nd\"}\r\n0\r\n\r\n")) {
      assertEquals("{\"a\":\"b\u00e9cd\"}", answerIn(whole).text());
    }
    for (String damaged :
        List.of(
            "",
            "SSH-2.0\r\n\r\n",
            ok + "Content-Length: 3\r\n\r\n{}",
            ok + "Content-Length: -1\r\n\r\n",
            chunked + "2\r\n{}\r\n",
            chunked + "x\r\n",
            ok + "x".repeat(70_000))) {
      assertThrows(IOException.class, () -> answerIn(damaged));
    }
  }

  private static HttpAnswer answerIn(String text) throws IOException {
    return HttpAnswer.read(new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)));
  }

  @Test
  void endsADrippingAnswerAtTheDeadline() {
    for (String beginning : List.of("HTTP/1.1 200 OK\r\nName: ", "HTTP/1.1 200 OK\r\n\r\n")) {
      service.answer = client -> drip(client, beginning);
      var url = VendorService.parse(service.at("http://127.0.0.1"));
      assertUnavailable("did not answer within", new VendorService(url, null, NO_VARIABLES, 200));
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
    assertUnavailable("exceeds " + VendorService.ANSWER_BYTES_MAX + " bytes", to);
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
