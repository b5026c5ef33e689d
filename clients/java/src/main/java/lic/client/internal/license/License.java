package lic.client.internal.license;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import lic.client.LicenseException;
import lic.client.internal.json.JsonObject;
import lic.client.internal.json.JsonParser;
import lic.client.internal.json.JsonWriter;
import lic.client.internal.json.MalformedException;

/**
 * The verified license files of a triad.
 *
 * @param ids those of the files in effect
 */
public record License(
    String hash,
    Set<String> serverKeys,
    Set<String> ids,
    Set<String> supersedes,
    Entitlements entitlements) {
  static final Set<String> FILE_TERMS =
      Set.of(
          "lic",
          "id",
          "vendor",
          "licensee",
          "issuedAt",
          "supersedes",
          "servers",
          "hostId",
          "features",
          "signature");
  static final Set<String> FEATURE_TERMS =
      Set.of(
          "name",
          "version",
          "count",
          "package",
          "suite",
          "partOf",
          "tokens",
          "metered",
          "startsAt",
          "expiresAt",
          "days",
          "graceDays",
          "overdraft",
          "sharedBy",
          "sharersMax",
          "named",
          "lingerSeconds",
          "minimumSeconds",
          "borrow",
          "supportedUntil",
          "leaseSeconds",
          "reclaim",
          "vendorData");
  static final int FILES_MAX = 32;

  /** The keys of each object in a file, by the member that it is in. */
  private static final Map<String, Set<String>> TERMS =
      Map.of(
          "servers", Set.of("rank", "name", "address", "key", "hostId"),
          "signature", Set.of("alg", "keyId", "value"),
          "features", FEATURE_TERMS,
          "package", Set.of("name", "version", "seats"),
          "suite", Set.of("name", "version"),
          "tokens", Set.of("name", "version", "tokens"),
          "named", Set.of("changesMax", "per"),
          "borrow", Set.of("longestSeconds", "countMax", "returnsMax", "returnsPer"));

  /**
   * Verifies the files of a license set, and refuses what servers would not load together: a file
   * that is there twice would double its seats. Throws {@code LICENSE_SIGNATURE}, {@code
   * LICENSE_SET} or {@link MalformedException}.
   */
  public static License verify(String text, List<VerifyingKey> vendorKeys) {
    List<JsonObject> files = JsonParser.objects(text);
    if (files.isEmpty() || files.size() > FILES_MAX) {
      throw new MalformedException("it must have 1 to " + FILES_MAX + " files");
    }
    JsonObject first = files.get(0);
    var ids = new HashSet<String>();
    var supersedes = new HashSet<String>();
    for (JsonObject file : files) {
      checkSignature(file, vendorKeys);
      checkTerms(file);
      if (!ids.add(file.text("id"))
          || !file.has("vendor", first.text("vendor"))
          || !serverKeysOf(file).equals(serverKeysOf(first))) {
        throw notCombinable("they repeat an id, or differ in their vendor or servers");
      }
      supersedes.addAll(file.textsIfAny("supersedes"));
    }
    ids.removeAll(supersedes);
    if (ids.isEmpty()) {
      throw notCombinable("each is superseded by another");
    }
    return new License(
        hashOf(files), serverKeysOf(first), ids, supersedes, new Entitlements(files));
  }

  /** Whether the server with this identity key may serve the license. */
  public boolean names(String serverKey) {
    return serverKeys.contains(serverKey);
  }

  /** Whether this license is for the same triad as an earlier one, or replaces it. */
  public boolean succeeds(License earlier) {
    return !Collections.disjoint(serverKeys, earlier.serverKeys)
        || !Collections.disjoint(supersedes, earlier.ids);
  }

  static LicenseException notCombinable(String why) {
    return new LicenseException("LICENSE_SET", "The license files can't be combined: " + why + ".");
  }

  private static void checkSignature(JsonObject file, List<VerifyingKey> vendorKeys) {
    JsonObject signature = file.object("signature");
    String signed = JsonWriter.canonical(file.with("signature", signature.without("value")));
    LicenseException unsupported = null;
    for (VerifyingKey key : vendorKeys) {
      try {
        if (key.verifies(signed, signature.text("value"))) {
          return;
        }
      } catch (LicenseException cause) {
        // A key of another algorithm may have signed it.
        unsupported = cause;
      }
    }
    if (unsupported != null) {
      throw unsupported;
    }
    throw new LicenseException(
        "LICENSE_SIGNATURE", "The license is not signed by this product's vendor, or was changed.");
  }

  /** A newer term may restrict the license, so it can't be ignored. */
  private static void checkTerms(JsonObject file) {
    if (file.number("lic") != 1 || !isKnown(file, FILE_TERMS)) {
      throw new MalformedException(
          "it has terms that this version of the product does not support");
    }
  }

  private static boolean isKnown(Object value, Set<String> terms) {
    boolean isKnown = true;
    if (value instanceof List<?> list) {
      for (Object item : list) {
        isKnown &= isKnown(item, terms);
      }
    } else if (value instanceof JsonObject object) {
      for (String name : object.names()) {
        Set<String> innerTerms = TERMS.getOrDefault(name, Set.of());
        isKnown &= terms.contains(name) && isKnown(object.value(name), innerTerms);
      }
    }
    return isKnown;
  }

  private static Set<String> serverKeysOf(JsonObject file) {
    var keys = new HashSet<String>();
    for (JsonObject server : file.objects("servers")) {
      keys.add(server.text("key"));
    }
    return keys;
  }

  private static String hashOf(List<JsonObject> files) {
    var hashes = new ArrayList<String>();
    for (JsonObject file : files) {
      hashes.add(Encodings.sha256(JsonWriter.canonical(file).getBytes(StandardCharsets.UTF_8)));
    }
    Collections.sort(hashes);
    return hashes.size() == 1
        ? hashes.get(0)
        : Encodings.sha256((String.join("\n", hashes) + "\n").getBytes(StandardCharsets.UTF_8));
  }
}
