package lic.client;

import java.time.Instant;
import java.util.Optional;

/**
 * Units of a metered feature that were used.
 *
 * @param feature the name of the feature
 * @param count how many units were used
 * @param left how many units remain
 * @param resetsAt when the counter is reset; empty if it never is
 */
public record Consumption(String feature, int count, long left, Optional<Instant> resetsAt) {}
