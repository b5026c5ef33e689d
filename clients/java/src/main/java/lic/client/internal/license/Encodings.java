package lic.client.internal.license;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Random;
import lic.client.internal.json.MalformedException;

/** Hashes, ids and base64url, as the protocol writes them. */
public final class Encodings {
  private Encodings() {}

  /** SHA-256 in hexadecimal digits. */
  public static String sha256(byte[] bytes) {
    try {
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
    } catch (NoSuchAlgorithmException cause) {
      throw new IllegalStateException("Every Java platform has SHA-256.", cause);
    }
  }

  /** The first hexadecimal digits of a text's SHA-256. */
  public static String shortHash(String text, int digits) {
    return sha256(text.getBytes(StandardCharsets.UTF_8)).substring(0, digits);
  }

  /** Random bytes in base64url. */
  public static String randomId(Random random, int byteCount) {
    byte[] bytes = new byte[byteCount];
    random.nextBytes(bytes);
    return base64url(bytes);
  }

  /** Base64url without padding. */
  public static String base64url(byte[] bytes) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }

  /** Accepts only the one spelling that {@link #base64url} writes. */
  static byte[] fromBase64url(String text) {
    try {
      byte[] bytes = Base64.getUrlDecoder().decode(text);
      if (base64url(bytes).equals(text)) {
        return bytes;
      }
    } catch (IllegalArgumentException cause) {
      throw new MalformedException("it is not base64url");
    }
    throw new MalformedException("its base64url has padding or bits left over");
  }
}
