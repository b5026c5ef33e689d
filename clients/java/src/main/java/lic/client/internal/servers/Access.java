package lic.client.internal.servers;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import lic.client.internal.json.JsonObject;
import lic.client.internal.license.Encodings;

/** A customer's right to connect to hosted seats (docs/reference/protocol.md, Hosted seats). */
public record Access(String id, String secret) {
  private static final String ALGORITHM = "HmacSHA256";

  /** Whether it belongs to a personal key, and not to the license key. */
  public boolean isPersonal() {
    return id.contains(".user-");
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Access that && id.equals(that.id) && secret.equals(that.secret);
  }

  @Override
  public int hashCode() {
    return id.hashCode();
  }

  /** Returns the field {@code access} of a hello. */
  public JsonObject prove(String nonce, String certificateSha256) {
    String lines = String.join("\n", "lic-access-v1", id, nonce, certificateSha256);
    // The JDK refuses an empty key. HMAC pads its key with zeros, so one zero is the same key.
    byte[] key = secret.isEmpty() ? new byte[1] : secret.getBytes(StandardCharsets.UTF_8);
    try {
      Mac mac = Mac.getInstance(ALGORITHM);
      mac.init(new SecretKeySpec(key, ALGORITHM));
      byte[] proof = mac.doFinal(lines.getBytes(StandardCharsets.UTF_8));
      return JsonObject.EMPTY.with("id", id).with("proof", Encodings.base64url(proof));
    } catch (GeneralSecurityException cause) {
      throw new IllegalStateException("Every Java platform has HMAC-SHA-256.", cause);
    }
  }

  /** Leaves the secret out. */
  @Override
  public String toString() {
    return id;
  }
}
