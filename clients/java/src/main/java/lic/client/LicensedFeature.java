package lic.client;

import java.time.Instant;
import java.util.Optional;

/**
 * A feature that a verified license provides.
 *
 * @param feature its name
 * @param version the licensed version
 * @param expiresAt without the grace period; empty if it is permanent
 * @param vendorData what the vendor has written into the license for the product
 * @param licensee the customer that the license is for
 * @param licenseId the id of the license
 * @param source where the license is
 */
public record LicensedFeature(
    String feature,
    String version,
    Optional<Instant> expiresAt,
    Optional<String> vendorData,
    String licensee,
    String licenseId,
    Source source) {}
