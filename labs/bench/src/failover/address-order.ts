/**
 * The order in which a client lists the servers. The best surviving rank wins the election, so a client that lists them
 * by rank dials the winner first, and one that lists them in reverse dials the loser first.
 */
export type AddressOrder = 'by rank' | 'reversed';

export const addressOrders: readonly AddressOrder[] = ['by rank', 'reversed'];

/** The order changes after every second round, because the leader alternates between two servers. */
export function addressOrderOf(round: number): AddressOrder {
  return Math.ceil(round / 2) % 2 === 0 ? 'by rank' : 'reversed';
}
