import type { RuleView } from '../../policy/document.ts';
import type { Denial, DenialRule } from '../contract/denial.ts';
import type { DenialCode } from '../contract/denial-codes.ts';
import { storedExplanation } from '../contract/denial-wording.ts';
import { ledgerLimits } from '../contract/limits.ts';
import { identityOf } from '../state/holder-identity.ts';
import { type Borrow, type Grant, type Pool, type Source, seatsAsked } from '../state/records.ts';

/** The request that is denied. */
export interface SeatRequest {
  readonly feature: string;
  readonly count: number;
}

type Facts = Omit<Denial, 'code' | 'feature' | 'message' | 'requested'>;

/** Makes a denial. Its message is `what`, followed by the explanation of the code. */
export function deny(code: DenialCode, request: SeatRequest, what: string, facts: Facts = {}): Denial {
  return {
    code,
    feature: request.feature,
    message: `${what} ${storedExplanation(code)}`,
    requested: request.count,
    ...facts,
  };
}

/**
 * The numbers and holders of the pools that could have served the request, in seats of the requested feature. `count`
 * is left out if seats are uncounted. O(pools × denialHoldersMax).
 */
export function seatFacts(sources: readonly Source[], queued: number): Facts & { readonly inUse: number } {
  const pools = sources.map(({ pool }) => pool);
  const seats = (source: Source, ofPool: number) => Math.floor(ofPool / (source.covered?.price ?? 1));
  const count = sum(sources, (source) => seats(source, source.pool.count));
  const capacity = sum(sources, (source) => seats(source, source.pool.count + source.pool.overdraft));
  const overdraft = capacity === count ? 0 : capacity - count;
  return {
    ...(Number.isFinite(count) ? { count } : {}),
    ...(overdraft > 0 ? { overdraft } : {}),
    // Leftover tokens that are too few for one more seat count as in use.
    inUse: sum(sources, (source) => {
      const { count: ofPool, overdraft: beyond, inUse } = source.pool;
      return Number.isFinite(ofPool) ? seats(source, ofPool + beyond) - seats(source, ofPool + beyond - inUse) : inUse;
    }),
    queued,
    holders: [
      ...oldest(pools, ({ firstGrant }) => firstGrant).map((grant) => holder(identityOf(grant), grant)),
      ...oldest(pools, ({ firstBorrow }) => firstBorrow).map((borrow) => holder(borrow, borrow)),
    ].slice(0, ledgerLimits.denialHoldersMax),
  };
}

function holder({ user, host }: Pick<Borrow, 'user' | 'host'>, held: Pick<Grant, 'count' | 'covered' | 'sinceMs'>) {
  return { user, host, count: seatsAsked(held), sinceMs: held.sinceMs };
}

/** The oldest records over all pools. `firstOf` gives the head of a pool's linked list. */
function oldest<R extends { readonly serial: number; readonly next: R | undefined }>(
  pools: readonly Pool[],
  firstOf: (pool: Pool) => R | undefined,
): readonly R[] {
  const found: R[] = [];
  for (const pool of pools) {
    let record = firstOf(pool);
    for (let i = 0; i < ledgerLimits.denialHoldersMax && record !== undefined; i++) {
      found.push(record);
      record = record.next;
    }
  }
  return found.sort((a, b) => a.serial - b.serial).slice(0, ledgerLimits.denialHoldersMax);
}

function sum(sources: readonly Source[], of: (source: Source) => number): number {
  return sources.reduce((total, source) => total + of(source), 0);
}

/** Converts a rule of the policy to the form that denials have. */
export function policyRule({ line, text }: RuleView): DenialRule {
  return { source: 'policy', where: `line ${line}`, text };
}
