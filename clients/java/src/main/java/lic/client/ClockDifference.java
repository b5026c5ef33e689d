package lic.client;

import java.time.Duration;

/**
 * At a borrow, this machine's clock differed from the servers' by more than ten minutes.
 *
 * @param ahead how far the clock is ahead; negative if it is behind
 * @param left how long the borrow really lasts on this machine
 */
public record ClockDifference(Duration ahead, Duration left) {}
