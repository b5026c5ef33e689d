package lic.client.internal.servers;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import lic.client.LicenseException;
import lic.client.testing.Failures;
import lic.client.testing.Samples;
import org.junit.jupiter.api.Test;

class AddressTest {
  private static String parsed(String text) {
    return Address.parseList(text, "the test").toString();
  }

  @Test
  void readsListsAsAdministratorsWriteThem() {
    assertEquals(
        "[tls://a:7411, tls://b:1, tls://c:2, tls://d:7411, tls://[::1]:3]",
        parsed("\ufeffa, b:1;2@c:@d # 5@e\r\nTLS://[::1]:3/ a:7411 wss://f"));
    assertEquals("[]", parsed("# none yet"));
  }

  @Test
  void refusesWrongEntriesAndListsWithoutTls() {
    for (String text :
        List.of(
            "7411",
            "tls://7411",
            "a:0",
            "a:65536",
            "a:99999999999",
            "1@a:2",
            "::1",
            "http://a",
            "tcp://a")) {
      Failures.assertFails("ADDRESS_INVALID", () -> parsed(text));
    }
  }

  @Test
  void refusesADamagedListOrYieldsAddressesThatReadBack() {
    Samples.forSeeds(
        1000,
        random -> {
          List<Address> addresses;
          try {
            addresses =
                Address.parseList(
                    Samples.damaged("tls://lic1:7411,27000@lic2 [::1]", random), "the test");
          } catch (LicenseException refused) {
            assertEquals("ADDRESS_INVALID", refused.code());
            return;
          }
          addresses.forEach(
              address -> assertEquals(Optional.of(address), Address.parse(address.toString())));
        });
  }
}
