package lic.client;

import java.time.Instant;
import java.util.Optional;

/**
 * This machine's place of one license key, or its access to hosted seats.
 *
 * @param licenseId the id of the license, which stays the same for this machine
 * @param licensee the customer that the license is for
 * @param paidUntil the end of what was paid for, without grace; empty if the license is permanent
 * @param fileEndsAt when the license file stops working unless it is refreshed; empty for never
 * @param isRunningOut whether the file ends soon, before the paid end, and without the vendor's
 *     final refusal: ask the user to go online
 * @param problem the error code of this user's last refresh, if that failed, also in another
 *     process
 */
public record Activation(
    String licenseId,
    String licensee,
    Optional<Instant> paidUntil,
    Optional<Instant> fileEndsAt,
    boolean isRunningOut,
    Optional<String> problem) {
  /**
   * Tells the kind of the key. It is no component, so that existing record patterns still compile.
   *
   * @return whether the key is for seats on a server that the vendor runs
   */
  public boolean isHosted() {
    // The service gives ids of this form to all hosted activations, and to no others.
    return licenseId.matches("hosted-[\\da-z]{20}");
  }
}
