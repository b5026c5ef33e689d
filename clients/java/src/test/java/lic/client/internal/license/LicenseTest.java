package lic.client.internal.license;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import lic.client.LicenseException;
import lic.client.internal.json.JsonObject;
import lic.client.internal.json.MalformedException;
import lic.client.testing.Failures;
import lic.client.testing.Repository;
import lic.client.testing.Samples;
import lic.client.testing.Signer;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

class LicenseTest {
  @TestFactory
  Stream<DynamicTest> decidesAsTheWelcomeVectorsSay() {
    return Repository.testEach(
        "packages/protocol/conversations/welcomes.json",
        one -> {
          var trust =
              new Trust(
                  new Vendor(
                      List.of(VerifyingKey.parse(one.text("vendorKey"))), Set.of(), Set.of()));
          JsonObject welcome = one.object("welcome");
          if (one.flag("isTrusted")) {
            assertEquals(
                welcome.text("licenseHash"),
                trust.check(welcome, one.text("nonce"), null).license().hash());
            Failures.assertFails(
                "SERVER_NOT_TRUSTED",
                () -> trust.check(welcome, one.text("nonce"), "0".repeat(64)));
          } else {
            Failures.assertFails(
                "SERVER_NOT_TRUSTED", () -> trust.check(welcome, one.text("nonce"), null));
          }
        });
  }

  @TestFactory
  Stream<DynamicTest> decidesAsTheCoverageVectorsSay() {
    return Repository.testEach(
        "packages/core/vectors/coverage.json",
        one -> {
          var held = new HashMap<Long, Use>();
          var tally = new Tally();
          long at = 0;
          for (JsonObject step : one.objects("steps")) {
            if (step.has("release")) {
              tally.remove(held.remove(step.whole("release")));
            } else {
              JsonObject activeFiles = step.has("licenses") ? step : one;
              var licensed = new Entitlements(activeFiles.objects("licenses"));
              Claim claim = claimOf(step.object("claim"));
              Verdict verdict =
                  Coverage.check(licensed, claim, Dates.startMs(one.text("now")), tally);
              assertMatches(step.object("expect"), verdict);
              if (verdict instanceof Verdict.Covered covered
                  && claim.kind() != Claim.Kind.RENEWAL) {
                held.put(at, covered.use());
                tally.add(covered.use());
              }
            }
            at++;
          }
        });
  }

  @Test
  void knowsEveryDocumentedTermAndRefusesOthers() {
    String page = Repository.read("docs/reference/license-file.md");
    assertEquals(termsBetween(page, "## The fields", "Each server has"), License.FILE_TERMS);
    assertEquals(
        termsBetween(page, "Each feature has", "The signature has"), License.FEATURE_TERMS);
    String newer = Signer.license("\"count\":1,\"onlyOnMondays\":true").toString();
    assertThrows(MalformedException.class, () -> License.verify(newer, Signer.vendor().keys()));
  }

  @Test
  void limitsTheFilesOfASet() {
    String files = "{}".repeat(License.FILES_MAX + 1);
    assertTrue(
        assertThrows(MalformedException.class, () -> License.verify(files, List.of()))
            .getMessage()
            .contains("1 to 32"));
  }

  @Test
  void acceptsNoDamagedLicenseThatMeansSomethingElse() {
    String text = Signer.license("\"count\":2,\"expiresAt\":\"2030-01-01\"").toString();
    List<VerifyingKey> keys = Signer.vendor().keys();
    String hash = License.verify(text, keys).hash();
    Samples.forSeeds(
        100,
        random -> {
          try {
            assertEquals(hash, License.verify(Samples.damaged(text, random), keys).hash());
          } catch (MalformedException | LicenseException refused) {
            assertNotNull(refused.getMessage());
          }
        });
  }

  @Test
  void readsInstantsAsTheJdkWritesThem() {
    Samples.forSeeds(
        300,
        random -> {
          long ms = random.nextLong(0, 253_402_300_799_000L);
          assertEquals(ms, Dates.startMs(Instant.ofEpochMilli(ms).toString()));
        });
    assertThrows(MalformedException.class, () -> Dates.startMs("2026-02-30"));
  }

  private static Set<String> termsBetween(String page, String from, String to) {
    Matcher rows =
        Pattern.compile("(?m)^\\| `(\\w+)`")
            .matcher(page.substring(page.indexOf(from), page.indexOf(to)));
    return rows.results().map(row -> row.group(1)).collect(Collectors.toSet());
  }

  private static Claim claimOf(JsonObject claim) {
    Claim.Wanted wanted = null;
    if (claim.has("request")) {
      JsonObject request = claim.object("request");
      int count = (int) request.whole("count");
      wanted =
          new Claim.Wanted(
              request.text("feature"),
              request.text("version", null),
              request.text("releasedAt", null),
              request.text("display", null),
              request.text("shareKey", null),
              count,
              (int) request.number("countMin", count),
              new Holder(request.text("user", null), null, null));
    }
    return new Claim(
        Claim.Kind.valueOf(claim.text("kind").toUpperCase(Locale.ROOT)),
        wanted,
        Claim.Given.read(claim.object("answer")));
  }

  private static void assertMatches(JsonObject expected, Verdict verdict) {
    Map<String, Object> actual = describe(verdict).toMap();
    for (String name : expected.names()) {
      assertEquals(expected.toMap().get(name), actual.get(name), name + " of " + verdict);
    }
  }

  private static JsonObject describe(Verdict verdict) {
    if (!(verdict instanceof Verdict.Covered terms)) {
      return JsonObject.EMPTY
          .with("isCovered", false)
          .with("reason", ((Verdict.NotCovered) verdict).reason().name());
    }
    Claim.Takes takes = terms.takes();
    return JsonObject.EMPTY
        .with("isCovered", true)
        .with("licenseId", terms.licenseId())
        .with("licensee", terms.licensee())
        .with("vendorData", terms.vendorData())
        .with("expiresAtMs", Double.isFinite(terms.expiresAtMs()) ? terms.expiresAtMs() : null)
        .with("validUntilMs", Double.isFinite(terms.validUntilMs()) ? terms.validUntilMs() : null)
        .with(
            "takes",
            takes == null
                ? null
                : JsonObject.EMPTY
                    .with("feature", takes.feature())
                    .with("version", takes.version())
                    .with("count", takes.count()))
        .with("isShared", terms.use().share() != null);
  }
}
