package lic.client.internal.json;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.charset.StandardCharsets;
import java.util.List;
import lic.client.testing.Samples;
import org.junit.jupiter.api.Test;

class JsonTest {
  @Test
  void readsWhatItWrites() {
    Samples.forSeeds(
        500,
        random -> {
          Object value = Samples.json(random, 3);
          String text = JsonWriter.text(value);
          Object read =
              JsonParser.parse(
                  new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8));
          assertEquals(
              JsonObject.EMPTY.with("it", value).toMap(),
              JsonObject.EMPTY.with("it", read).toMap());
        });
  }

  @Test
  void refusesDamagedTextOrGivesItOneCanonicalForm() {
    Samples.forSeeds(
        2000,
        random -> {
          String canonical;
          try {
            canonical =
                JsonWriter.canonical(
                    JsonParser.parse(
                        Samples.damaged(JsonWriter.text(Samples.json(random, 2)), random)));
          } catch (MalformedException refused) {
            return;
          }
          assertEquals(canonical, JsonWriter.canonical(JsonParser.parse(canonical)));
        });
  }

  @Test
  void writesNumbersAsJavaScriptDoes() {
    String written =
        "[1.0,-0.0,1e20,1e21,1e-6,1e-7,2e23,2e-3,5e-324,-1.7976931348623157e308,333333333.33333329,9007199254740992]";
    String canonical =
        "[1,0,100000000000000000000,1e+21,0.000001,1e-7,2e+23,0.002,5e-324,-1.7976931348623157e+308,333333333.3333333,9007199254740992]";
    assertEquals(canonical, JsonWriter.canonical(JsonParser.parse(written)));
  }

  @Test
  void sortsKeysByUtf16AndEscapesOnlyWhatItMust() {
    Object value =
        JsonParser.parse("{\"\\ufb33\":null, \"\\ud83d\\ude00\":\"\\/\\u001f\\n\\u00e4\"}");
    assertEquals(
        "{\"\ud83d\ude00\":\"/\\u001f\\n\u00e4\",\"\ufb33\":null}", JsonWriter.canonical(value));
  }

  @Test
  void refusesWhatParsersDisagreeAbout() {
    for (String text :
        List.of(
            "",
            "{\"a\":null,\"\\u0061\":2}",
            "[1,]",
            "01",
            "1e999",
            "\"\t\"",
            "\"\\u+123\"",
            "{} {}",
            "NaN")) {
      assertThrows(MalformedException.class, () -> JsonParser.parse(text), text);
    }
  }

  @Test
  void limitsNesting() {
    assertInstanceOf(
        List.class,
        JsonParser.parse("[".repeat(JsonParser.DEPTH_MAX) + "]".repeat(JsonParser.DEPTH_MAX)));
    assertThrows(MalformedException.class, () -> JsonParser.parse("[".repeat(1_000_000)));
  }

  @Test
  void splitsFilesThatMailProgramsHaveChanged() {
    assertEquals(
        "[{\"a\":\"}\"}, {}]",
        JsonParser.objects("\ufeff{\u00a0\"a\":\"}\"}\r\n{}\u200b").toString());
  }
}
