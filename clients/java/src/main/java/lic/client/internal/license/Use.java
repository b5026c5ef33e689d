package lic.client.internal.license;

/**
 * The seats, tokens or units that a claim takes.
 *
 * @param pool for units, it also identifies the period
 * @param share uses of a pool with the same share use the same seats; null for none
 * @param sharersMax how many uses may share seats at a time; the same for all uses of a share
 * @param user as the checkout spells it; empty if it names none
 */
public record Use(String pool, long amount, String share, int sharersMax, String user) {}
