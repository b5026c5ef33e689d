import * as z from 'zod';

/** The fields of an erasure, apart from those that all of a customer's entries have. None has a text that a person entered. */
export const erasureFields = {
  /** The ids of the revoked licenses. */
  licenses: z.array(z.string()),
  /** The identity keys of the revoked servers. */
  keys: z.array(z.string()),
  /** The ids of the licenses that a single seat has left behind, each with the day from which it counts as revoked. */
  movedSeats: z.record(z.string(), z.iso.date()),
  /** The identity keys of replaced servers, each with the day from which it counts as revoked. */
  replacedKeys: z.record(z.string(), z.iso.date()),
  /** The identity keys of the last servers. Another customer's rehost does not revoke them. */
  lastKeys: z.array(z.string()),
  /** The day of each sale that the office's totals count. */
  sales: z.array(z.iso.date()),
  /** The day of each activation that the office's totals count. */
  activations: z.array(z.iso.date()),
  /** The labels of the customer's hosted servers. */
  labels: z.array(z.string()),
  /** The last revision that a hosting process may have stored. Absent without a label. */
  revision: z.int().optional(),
  /** The hashes of the license keys, by which an import recognizes the customer. No lookup of a key finds them. */
  keyHashes: z.array(z.string()),
  /** The hashes of the references of a shop's orders and of an import, by which the office recognizes a repeat. */
  origins: z.array(z.string()),
  /** The time and license ids of each order that a clerk has erased knowingly. */
  orders: z.array(z.string()),
  /**
   * The same of each order that another clone has recorded without seeing the erasure, and the time and document of each
   * payment that waited there. Absent if there is none.
   */
  overridden: z.array(z.string()).optional(),
};
