/** A value in {@link ActionFields}. A number is whole and not negative. */
export type ActionValue = string | number | boolean | readonly string[];

/**
 * The fields of an administrative request, as the usage record has them from ledger version 12 on. `ledgerLimits`
 * bounds their number and size.
 */
export type ActionFields = Readonly<Record<string, ActionValue>>;
