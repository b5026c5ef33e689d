package lic.client.internal.local;

import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import lic.client.internal.license.Encodings;

/**
 * What identifies a machine, as packages/core/vectors/host-ids.json defines it. Unknown facts are
 * empty.
 *
 * @param cards the permanent addresses of the network cards
 * @param macs the addresses of the interfaces that are up
 * @param removable the values of {@code cards} and {@code disks} that belong to removable devices
 */
public record HostFacts(
    String machineId,
    String productUuid,
    List<String> cards,
    List<String> disks,
    List<String> macs,
    List<String> removable) {
  private static final int DEVICES_MAX = 4;

  /** Emulated disks of many machines share shorter serial numbers. */
  private static final int SERIAL_DIGITS_MIN = 6;

  /** Values that many machines share. */
  private static final String PLACEHOLDER = "0*|f+|uninitialized|03000200040005000006000700080009";

  /** The id of the built-in facts. Empty if there are none. */
  public Optional<String> hostId() {
    List<String> parts =
        builtIn().hashesByKind().stream()
            .flatMap(kind -> kind.stream().limit(DEVICES_MAX))
            .toList();
    return parts.isEmpty() ? Optional.empty() : Optional.of("host:" + String.join(".", parts));
  }

  /**
   * Whether this is the named host. The interfaces that are up never count against it, since a dock
   * changes them.
   */
  public boolean isHost(String id) {
    return matches(id) || builtIn().matches(id);
  }

  /** The facts without removable devices. The JDK spells addresses in another way than Linux. */
  HostFacts builtIn() {
    List<String> removableMacs = addresses(removable).toList();
    return new HostFacts(
        machineId,
        productUuid,
        cards.stream().filter(card -> !removable.contains(card)).toList(),
        disks.stream().filter(disk -> !removable.contains(disk)).toList(),
        addresses(macs).filter(mac -> !removableMacs.contains(mac)).toList(),
        List.of());
  }

  private boolean matches(String id) {
    if (id.startsWith("host:")) {
      List<String> named = List.of(id.substring("host:".length()).split("\\."));
      return hasMostOf(named)
          || new HostFacts(machineId, productUuid, cards, disks, List.of(), removable)
              .hasMostOf(named);
    }
    return isIdOf(id, "machine", normalized(machineId))
        || isIdOf(id, "product", normalized(productUuid))
        || isIdOf(id, "mac", ofManufacturers(macs))
        || isIdOf(id, "mac", ofManufacturers(cards));
  }

  /** Each kind of fact that both sides have gets one vote. */
  private boolean hasMostOf(List<String> named) {
    int lead = 0;
    for (List<String> kind : hashesByKind()) {
      if (!kind.isEmpty()
          && named.stream().anyMatch(part -> part.regionMatches(0, kind.get(0), 0, 1))) {
        lead += Collections.disjoint(kind, named) ? -1 : 1;
      }
    }
    return lead > 0;
  }

  private List<List<String>> hashesByKind() {
    Stream<String> serials =
        disks.stream()
            .map(serial -> serial.strip().replaceFirst("^t10\\.", "").replaceAll("\\s+", " "))
            .filter(serial -> serial.replaceAll("\\D", "").length() >= SERIAL_DIGITS_MIN);
    return List.of(
        hashes("machine", normalized(machineId)),
        hashes("product", normalized(productUuid)),
        hashes("cards", cards.isEmpty() ? ofManufacturers(macs) : addresses(cards)),
        hashes("disks", serials));
  }

  private static List<String> hashes(String kind, Stream<String> values) {
    return values
        .map(
            value ->
                kind.charAt(0) + Encodings.shortHash("lic-host-fact " + kind + " " + value, 16))
        .distinct()
        .sorted()
        .toList();
  }

  private static boolean isIdOf(String id, String kind, Stream<String> values) {
    String fact = String.join(" ", values.toList());
    return !fact.isEmpty()
        && id.equals(kind + ":" + Encodings.shortHash("lic-host-id " + kind + " " + fact, 32));
  }

  private static Stream<String> normalized(String id) {
    return Stream.of(id.strip().toLowerCase(Locale.ROOT).replaceAll("[-{}]", ""))
        .filter(bare -> !bare.matches(PLACEHOLDER));
  }

  private static Stream<String> addresses(List<String> written) {
    return written.stream()
        .map(address -> address.strip().toLowerCase(Locale.ROOT).replaceAll("[:.-]", ""))
        .filter(bare -> bare.matches("[0-9a-f]{12}") && !bare.matches(PLACEHOLDER));
  }

  /** Leaves out multicast addresses, and those that software has assigned. */
  private static Stream<String> ofManufacturers(List<String> written) {
    return addresses(written)
        .filter(bare -> (HexFormat.fromHexDigits(bare, 0, 2) & 3) == 0)
        .distinct()
        .sorted();
  }
}
