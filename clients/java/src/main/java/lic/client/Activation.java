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
 * @param isHosted whether the key is for seats on a server that the vendor runs
 */
public record Activation(
    String licenseId,
    String licensee,
    Optional<Instant> paidUntil,
    Optional<Instant> fileEndsAt,
    boolean isRunningOut,
    Optional<String> problem,
    boolean isHosted) {
  /**
   * Makes the activation of a desktop's key.
   *
   * @param licenseId the id of the license
   * @param licensee the customer that the license is for
   * @param paidUntil the end of what was paid for
   * @param fileEndsAt when the license file stops working unless it is refreshed
   * @param isRunningOut whether the user should go online
   * @param problem the error code of the last refresh
   */
  public Activation(
      String licenseId,
      String licensee,
      Optional<Instant> paidUntil,
      Optional<Instant> fileEndsAt,
      boolean isRunningOut,
      Optional<String> problem) {
    this(licenseId, licensee, paidUntil, fileEndsAt, isRunningOut, problem, false);
  }
}
