package lic.client.testing;

import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.Stream;
import lic.client.internal.json.JsonObject;

/** Seeded input for property tests. */
public final class Samples {
  private static final String CHARACTERS = "{}[]\",:\\/0123456789.-+eEtfnu@#; \t\n\0\u00e4\u2028";

  private Samples() {}

  /** Runs a property with the seeds from 0 on. A failure names its seed. */
  public static void forSeeds(int count, Consumer<Random> property) {
    var seeds = new Random(0);
    for (int run = 0; run < count; run++) {
      long seed = seeds.nextLong();
      try {
        property.accept(new Random(seed));
      } catch (AssertionError | RuntimeException cause) {
        throw new AssertionError("with the seed " + seed, cause);
      }
    }
  }

  /** The text with a few characters removed, replaced or inserted. */
  public static String damaged(String text, Random random) {
    var changed = new StringBuilder(text);
    for (int left = 1 + random.nextInt(3); left > 0; left--) {
      int at = random.nextInt(changed.length() + 1);
      String inserted =
          random.nextBoolean()
              ? ""
              : String.valueOf(CHARACTERS.charAt(random.nextInt(CHARACTERS.length())));
      changed.replace(at, at + random.nextInt(3), inserted);
    }
    return changed.toString();
  }

  /** Any text, also with control characters and halves of surrogate pairs. */
  public static String text(Random random) {
    var text = new StringBuilder();
    for (int left = random.nextInt(6); left > 0; left--) {
      text.append(
          random.nextBoolean()
              ? CHARACTERS.charAt(random.nextInt(CHARACTERS.length()))
              : (char) random.nextInt(0x10000));
    }
    return text.toString();
  }

  /** Any JSON value but null. */
  public static Object json(Random random, int depth) {
    return switch (random.nextInt(depth > 0 ? 6 : 4)) {
      case 0 -> text(random);
      case 1 -> random.nextBoolean();
      case 2 -> (double) random.nextInt();
      case 3 -> Math.scalb(random.nextDouble() - 0.5, random.nextInt(-200, 200));
      case 4 -> Stream.generate(() -> json(random, depth - 1)).limit(random.nextInt(4)).toList();
      default ->
          JsonObject.EMPTY
              .with(text(random), json(random, depth - 1))
              .with(text(random), json(random, depth - 1));
    };
  }
}
