package lic.client.internal.sources;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import lic.client.LicenseException;
import lic.client.Source;
import lic.client.internal.json.JsonObject;
import lic.client.internal.json.MalformedException;
import lic.client.internal.license.LicenseText;
import lic.client.internal.license.Vendor;
import lic.client.internal.license.VerifyingKey;
import lic.client.testing.Desktop;
import lic.client.testing.Repository;
import lic.client.testing.Samples;
import lic.client.testing.Signer;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

class LicenseChecksTest {
  private static final String LICENSE =
      Signer.changed(Signer.localLicense("\"count\":1"), "licensee", "J\u00f6rg \u20ac \"}")
          .toString();

  private final Desktop desktop = new Desktop(Path.of("unused"));

  private List<LicenseChecks.Checked> check(byte[] content) {
    return new LicenseChecks(desktop.options()).checkAll(new Source(Source.Kind.FILE), content);
  }

  @TestFactory
  Stream<DynamicTest> decidesAsTheVectorsSay() {
    return Repository.testEach(
        "packages/core/vectors/license-texts.json",
        vector -> {
          desktop.vendor =
              new Vendor(List.of(VerifyingKey.parse(vector.text("vendorKey"))), Set.of(), Set.of());
          List<LicenseChecks.Checked> found =
              check(Base64.getDecoder().decode(vector.text("base64")));
          assertEquals(vector.objects("expect").size(), found.size());
          for (int at = 0; at < found.size(); at++) {
            expect(vector.objects("expect").get(at), found.get(at));
          }
        });
  }

  private static void expect(JsonObject expected, LicenseChecks.Checked found) {
    if (found instanceof LicenseChecks.Usable usable) {
      expected
          .toMap()
          .forEach((name, value) -> assertEquals(value, usable.license().file().value(name)));
      return;
    }
    LicenseException error = ((FailedSource) found).error();
    assertEquals(expected.value("code"), error.code());
    assertTrue(
        !expected.has("line")
            || error.getMessage().contains("line " + expected.whole("line") + "."),
        error.getMessage());
  }

  @Test
  void findsALicenseInEachEncodingAndHasAVerdictOnAnyDamage() {
    List<String> encodings = List.of("UTF-8", "UTF-16", "UTF-16LE", "UTF-16BE", "windows-1252");
    Samples.forSeeds(
        40,
        random -> {
          String around = Samples.text(random).replaceAll("[{\\x00]", "");
          byte[] bytes =
              ("Hello " + around + LICENSE + around)
                  .getBytes(Charset.forName(encodings.get(random.nextInt(encodings.size()))));
          assertEquals(LICENSE, ((LicenseChecks.Usable) check(bytes).get(0)).text());
          bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
          assertFalse(check(bytes).isEmpty());
        });
  }

  @Test
  void limitsTheLicensesOfAFile() {
    assertEquals(256, LicenseText.findAll(LICENSE.repeat(256)).size());
    assertThrows(MalformedException.class, () -> LicenseText.findAll(LICENSE.repeat(257)));
  }
}
