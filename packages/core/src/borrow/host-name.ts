import { foldCase } from '../policy/fold-case.ts';

/** The first label of a name that has a domain. A number is part of an address, which has no domain. */
const firstLabel = /^(?!\d+\.)[^.:]+(?=\.)/;

export const withoutDomain = (name: string): string => firstLabel.exec(name)?.[0] ?? name;

/**
 * Whether two names are those of one machine, for a borrow. Case and domain are ignored, because macOS changes both
 * with the network. The ledger compares hosts exactly, so that equal names in two domains never share a seat.
 */
export const isSameHostName = (one: string, other: string): boolean =>
  foldCase(withoutDomain(one)) === foldCase(withoutDomain(other));
