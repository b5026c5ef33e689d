package lic.client.testing;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.spec.NamedParameterSpec;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import lic.client.internal.json.JsonObject;
import lic.client.internal.json.JsonParser;
import lic.client.internal.json.JsonWriter;
import lic.client.internal.license.Encodings;
import lic.client.internal.license.Vendor;
import lic.client.internal.license.VerifyingKey;

/** An Ed25519 key of a vendor or a server. */
public final class Signer {
  /** Signs the licenses of all tests. */
  public static final Signer VENDOR = new Signer(1);

  /** The server that these licenses name. */
  public static final Signer SERVER = new Signer(2);

  private final KeyPair pair;

  private Signer(long seed) {
    try {
      // This generator depends on its seed alone, so damaged copies of a signed text repeat.
      SecureRandom random = SecureRandom.getInstance("SHA1PRNG");
      random.setSeed(seed);
      KeyPairGenerator generator = KeyPairGenerator.getInstance("Ed25519");
      generator.initialize(NamedParameterSpec.ED25519, random);
      pair = generator.generateKeyPair();
    } catch (GeneralSecurityException cause) {
      throw new AssertionError(cause);
    }
  }

  /** What a product of the vendor has compiled in. */
  public static Vendor vendor() {
    return new Vendor(List.of(VerifyingKey.parse(VENDOR.key())), Set.of(), Set.of());
  }

  /**
   * A signed license for the feature {@code compare}, with further terms such as {@code "count":2}.
   */
  public static JsonObject license(String terms) {
    return signed(terms, List.of(JsonObject.EMPTY.with("key", SERVER.key())));
  }

  /** Like {@link #license}, without servers. */
  public static JsonObject localLicense(String terms) {
    return signed(terms, List.of());
  }

  /** A license with another value of a field, signed again. */
  public static JsonObject changed(JsonObject license, String field, Object value) {
    return withSignature(license.with(field, value));
  }

  private static JsonObject signed(String terms, List<JsonObject> servers) {
    JsonObject feature =
        JsonParser.object("{\"name\":\"compare\",\"version\":\"12.0\"," + terms + "}");
    JsonObject file =
        JsonParser.object(
                "{\"lic\":1,\"id\":\"ACME-1\",\"vendor\":\"acme\",\"licensee\":\"Contoso\"}")
            .with("servers", servers)
            .with("issuedAt", "2020-01-01T00:00:00Z")
            .with("features", List.of(feature));
    return withSignature(file);
  }

  private static JsonObject withSignature(JsonObject terms) {
    JsonObject signature = JsonObject.EMPTY.with("alg", "Ed25519");
    JsonObject file = terms.with("signature", signature);
    return file.with("signature", signature.with("value", VENDOR.sign(JsonWriter.canonical(file))));
  }

  /** The public key as text. */
  public String key() {
    byte[] info = pair.getPublic().getEncoded();
    return "ed25519:"
        + Encodings.base64url(Arrays.copyOfRange(info, info.length - 32, info.length));
  }

  /** The signature in base64url. */
  public String sign(String text) {
    try {
      Signature signature = Signature.getInstance("Ed25519");
      signature.initSign(pair.getPrivate());
      signature.update(text.getBytes(StandardCharsets.UTF_8));
      return Encodings.base64url(signature.sign());
    } catch (GeneralSecurityException cause) {
      throw new AssertionError(cause);
    }
  }
}
