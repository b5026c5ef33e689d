package lic.client.internal.license;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.NoSuchAlgorithmException;
import java.security.PublicKey;
import java.security.Signature;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PSSParameterSpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.HexFormat;
import lic.client.LicenseException;
import lic.client.internal.json.MalformedException;

/** The public key of a vendor or a server (docs/reference/license-file.md, What is signed). */
public record VerifyingKey(PublicKey key, String written) {
  private static final String ED25519 = "ed25519:";
  private static final String RSA = "rsa:";

  /** What precedes the 32 bytes of an Ed25519 key in its SubjectPublicKeyInfo. */
  private static final byte[] ED25519_PREFIX = HexFormat.of().parseHex("302a300506032b6570032100");

  private static final int ED25519_KEY_BYTES = 32;
  private static final int ED25519_SIGNATURE_BYTES = 64;
  private static final int RSA_BITS_MIN = 2048;
  private static final int RSA_BITS_MAX = 8192;
  private static final int SALT_BYTES = 32;

  /** Reads {@code ed25519:...} or {@code rsa:...}. Throws {@link MalformedException}. */
  public static VerifyingKey parse(String text) {
    try {
      if (text.startsWith(ED25519)) {
        return new VerifyingKey(
            ed25519(Encodings.fromBase64url(text.substring(ED25519.length()))), text);
      } else if (text.startsWith(RSA)) {
        return new VerifyingKey(rsa(Encodings.fromBase64url(text.substring(RSA.length()))), text);
      }
      throw new MalformedException("it begins with neither " + ED25519 + " nor " + RSA);
    } catch (NoSuchAlgorithmException cause) {
      throw unsupported(text);
    } catch (GeneralSecurityException cause) {
      throw new MalformedException("it is not a public key");
    }
  }

  /** The key's id, as in {@code signature.keyId}. */
  public String id() {
    return Encodings.shortHash(written, 16);
  }

  /**
   * Whether the signature, in base64url, is by this key over the UTF-8 of the text. Throws {@code
   * CRYPTO_UNSUPPORTED} if the runtime lacks the algorithm.
   */
  public boolean verifies(String text, String signature) {
    try {
      byte[] bytes = Encodings.fromBase64url(signature);
      boolean isRsa = key instanceof RSAPublicKey;
      Signature verifier = Signature.getInstance(isRsa ? "RSASSA-PSS" : "Ed25519");
      if (isRsa) {
        verifier.setParameter(
            new PSSParameterSpec(
                "SHA-256",
                "MGF1",
                MGF1ParameterSpec.SHA256,
                SALT_BYTES,
                PSSParameterSpec.TRAILER_FIELD_BC));
      }
      verifier.initVerify(key);
      verifier.update(text.getBytes(StandardCharsets.UTF_8));
      // Some JDKs accept an Ed25519 signature with trailing zeros.
      return (isRsa || bytes.length == ED25519_SIGNATURE_BYTES) && verifier.verify(bytes);
    } catch (NoSuchAlgorithmException cause) {
      throw unsupported(written);
    } catch (GeneralSecurityException | MalformedException invalid) {
      return false;
    }
  }

  /** Whether the error says nothing about a signature, because its algorithm is unavailable. */
  public static boolean isUnsupported(LicenseException error) {
    return error.code().equals("CRYPTO_UNSUPPORTED");
  }

  private static LicenseException unsupported(String key) {
    String lack =
        key.startsWith(RSA)
            ? "RSA-PSS signatures. Use a runtime with the security provider SunRsaSign"
            : "Ed25519 signatures. Use a runtime with the security provider SunEC (before Java 22,"
                + " in the module jdk.crypto.ec)";
    return new LicenseException(
        "CRYPTO_UNSUPPORTED",
        "This Java runtime can't verify " + lack + ", and run it outside FIPS mode.");
  }

  private static PublicKey ed25519(byte[] bytes) throws GeneralSecurityException {
    if (bytes.length != ED25519_KEY_BYTES) {
      throw new MalformedException("an Ed25519 key has 32 bytes");
    }
    byte[] info =
        ByteBuffer.allocate(ED25519_PREFIX.length + bytes.length)
            .put(ED25519_PREFIX)
            .put(bytes)
            .array();
    return KeyFactory.getInstance("Ed25519").generatePublic(new X509EncodedKeySpec(info));
  }

  private static PublicKey rsa(byte[] info) throws GeneralSecurityException {
    var key =
        (RSAPublicKey) KeyFactory.getInstance("RSA").generatePublic(new X509EncodedKeySpec(info));
    int bits = key.getModulus().bitLength();
    if (bits < RSA_BITS_MIN || bits > RSA_BITS_MAX) {
      throw new MalformedException("an RSA key has 2048 to 8192 bits");
    }
    return key;
  }
}
