package lic.client.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** TLS for the servers of tests. */
public final class Certificates {
  private static SSLContext vendor;

  private Certificates() {}

  /** The context has and trusts a certificate for vendor.test, direct.test and 127.0.0.1. */
  public static synchronized SSLContext ofVendor(Path directory) throws Exception {
    if (vendor != null) {
      return vendor;
    }
    String options =
        "-genkeypair -keyalg EC -keystore keys -storepass secret -dname CN=vendor"
            + " -ext san=dns:vendor.test,dns:direct.test,ip:127.0.0.1 -J-XX:TieredStopAtLevel=1";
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
    return vendor;
  }
}
