package lic.client.internal.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import lic.client.internal.json.JsonObject;
import lic.client.internal.json.JsonWriter;
import lic.client.internal.json.MalformedException;
import lic.client.internal.license.Claim;
import lic.client.internal.license.LocalCount;
import lic.client.internal.license.LocalLicense;
import lic.client.internal.site.Directories;
import lic.client.internal.site.Setting;
import lic.client.internal.time.Clocks;
import lic.client.testing.Desktop;
import lic.client.testing.Failures;
import lic.client.testing.Repository;
import lic.client.testing.Samples;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

class VectorsTest {
  private static Stream<DynamicTest> each(String name, Consumer<JsonObject> test) {
    return Repository.testEach("packages/core/vectors/" + name + ".json", test);
  }

  private static void expect(JsonObject vector, Supplier<JsonObject> action) {
    if (vector.object("expect").has("code")) {
      Failures.assertFails(vector.object("expect").text("code"), action::get);
    } else {
      assertEquals(
          JsonWriter.canonical(vector.value("expect")),
          JsonWriter.canonical(action.get()),
          vector::toString);
    }
  }

  private static LocalLicense licenseOf(JsonObject vector) {
    return new LocalLicense(
        vector.with("id", "T-1").with("issuedAt", "2026-01-01").with("licensee", "Ann"));
  }

  @TestFactory
  Stream<DynamicTest> settings() {
    return each("settings", vector -> expect(vector, () -> split(vector.text("text"))));
  }

  private static JsonObject split(String text) {
    Setting setting = Desktop.setting(text);
    return JsonObject.EMPTY
        .with("addresses", setting.addresses().stream().map(Object::toString).toList())
        .with("paths", setting.paths());
  }

  @TestFactory
  Stream<DynamicTest> hostIds() {
    return each(
        "host-ids",
        vector -> {
          JsonObject json = vector.object("facts");
          var facts =
              new HostFacts(
                  json.text("machineId", ""),
                  json.text("productUuid", ""),
                  json.textsIfAny("cards"),
                  json.textsIfAny("disks"),
                  json.textsIfAny("macs"),
                  json.textsIfAny("removable"));
          assertEquals(vector.value("hostId"), facts.hostId().orElse(null));
          vector
              .object("isHost")
              .toMap()
              .forEach((id, is) -> assertEquals(is, facts.isHost(id), id));
        });
  }

  @TestFactory
  Stream<DynamicTest> decisions() {
    return each(
        "local-decisions",
        vector -> {
          var count =
              new LocalCount(
                  licenseOf(vector).from(vector.number("firstUseMs")), vector.number("atMs"));
          vector.objects("steps").forEach(step -> expect(step, () -> decide(count, step)));
        });
  }

  private static JsonObject decide(LocalCount count, JsonObject step) {
    var wanted = new ArrayList<Claim.Wanted>();
    for (JsonObject one : step.objects("requests")) {
      int most = (int) one.whole("count");
      wanted.add(
          new Claim.Wanted(
              one.text("feature"),
              one.text("version", null),
              one.text("releasedAt", null),
              null,
              null,
              most,
              (int) one.number("countMin", most)));
    }
    var seats = new ArrayList<JsonObject>();
    for (LocalCount.Taken one : count.take(step, wanted)) {
      double expiresAtMs = one.terms().expiresAtMs();
      seats.add(
          JsonObject.EMPTY
              .with("version", one.seats().version())
              .with("count", one.seats().count())
              .with("pool", StoreRecords.toJson(one.seats().takes()))
              .with("inGrace", one.inGrace())
              .with("vendorData", one.terms().vendorData())
              .with("expiresAtMs", Double.isFinite(expiresAtMs) ? expiresAtMs : null));
    }
    return JsonObject.EMPTY.with("seats", seats);
  }

  @TestFactory
  Stream<DynamicTest> times() {
    return each("local-time", vector -> expect(vector, () -> readClock(vector)));
  }

  private static JsonObject readClock(JsonObject vector) {
    JsonObject all =
        JsonObject.EMPTY
            .with("own", JsonObject.EMPTY)
            .with("shared", JsonObject.EMPTY)
            .with("ledger", JsonObject.EMPTY)
            .with(vector);
    LocalLicense license = licenseOf(all);
    LicenseClock.Reading read =
        new LicenseClock(license, all.number("wallMs"))
            .read(
                LicenseTime.of(all.object("own"), JsonObject.EMPTY, 0),
                LicenseTime.of(all.object("shared"), all.object("ledger"), license.issuedAtMs()));
    return JsonObject.EMPTY
        .with("atMs", read.atMs())
        .with("firstUseMs", read.firstUseMs())
        .with("record", read.next().into(JsonObject.EMPTY))
        .with("isSetBack", read.isSetBack());
  }

  @TestFactory
  Stream<DynamicTest> stores(@TempDir Path directory) {
    return each(
        "local-stores",
        vector -> expect(vector, () -> load(directory.resolve("store"), vector.text("text"))));
  }

  private static JsonObject load(Path path, String text) {
    try {
      StoreRecords records =
          new StoreFile(
                  Files.writeString(path, text), Directories.OF_PRODUCT, "acme T-1", Clocks.SYSTEM)
              .read();
      return JsonObject.EMPTY
          .with("shared", records.shared().has("markMs") ? records.shared() : null)
          .with("ledger", records.ledger().has("markMs") ? records.ledger() : null);
    } catch (IOException cause) {
      throw new UncheckedIOException(cause);
    }
  }

  @Test
  void refusesEveryDamagedStoreAndKeepsOtherKeys() {
    Samples.forSeeds(
        200,
        random -> {
          var records =
              new StoreRecords(JsonObject.EMPTY.with("other", Samples.json(random, 3)), "acme T-1");
          byte[] bytes = records.with(new LicenseTime(1, 2, 1, 2, 3, 4), JsonObject.EMPTY).encode();
          assertEquals(
              records.all().toString(),
              StoreRecords.parse(bytes, "acme T-1").all().without("shared:acme T-1").toString());
          bytes[random.nextInt(bytes.length)] ^= (byte) (1 + random.nextInt(255));
          assertThrows(MalformedException.class, () -> StoreRecords.parse(bytes, "acme T-1"));
        });
  }
}
