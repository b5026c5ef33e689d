import { type Claim, type Covered, checkCoverage, compareVersions, type NotCovered, type SeatTally } from '@lic/core';
import { versionSchema } from '@lic/core/internal';
import type { WireConsumption, WireGrant } from '@lic/protocol/internal';
import type { WantedFeature } from '../inputs.ts';
import type { Failure } from '../outputs.ts';
import type { ServerLink } from '../servers/server-link.ts';
import type { Holding } from './holding.ts';
import type { Holdings, Offer } from './holdings.ts';
import { findCover, type KnownLicenses, type Licensed } from './known-license.ts';

/** What an answer is checked against (guarantee C1 Covered grants). */
export interface AnswerCheck {
  readonly licenses: KnownLicenses;
  readonly wallMs: number;
}

/** Checks a consumption. Undefined if the client trusts any server. */
export function checkConsumption(
  request: WantedFeature,
  answer: WireConsumption,
  held: SeatTally,
  { licenses, wallMs }: AnswerCheck,
): Licensed | NotCovered | undefined {
  return findCover(licenses, { kind: 'consumption', request, answer }, { nowMs: wallMs, held });
}

/**
 * Whether the server counts the grant as the license does: in the same pool, at the same price, and shared or not. A
 * booking is never shared.
 */
function isCountedAs({ takes, share }: WireGrant, coverage: Covered, request: WantedFeature): boolean {
  return (
    takes?.feature === coverage.takes?.feature &&
    takes?.count === coverage.takes?.count &&
    (share === undefined) === (coverage.use.share === undefined || request.book !== undefined)
  );
}

/**
 * Checks the grants of one request, counting the held grants and the earlier offers. Empty if the client trusts any
 * server.
 */
export function checkOffers(offers: readonly Offer[], holdings: Holdings, check: AnswerCheck): Licensed[] | NotCovered {
  const seats = holdings.seatsBeside(offers[0]?.request);
  const context = { nowMs: check.wallMs, held: seats };
  const covered: Licensed[] = [];
  const isSingle = offers.length === 1;
  let refusal: NotCovered | undefined;
  for (const offer of offers) {
    const { request, grant } = offer;
    // Two holdings with one id would count once.
    const isRepeated =
      holdings.get(grant.id) !== undefined || (!isSingle && offers.find((one) => one.grant.id === grant.id) !== offer);
    const verdict = isRepeated
      ? repeatedId(grant)
      : findCover(check.licenses, { kind: 'grant', request, answer: grant }, context, (one) =>
          isCountedAs(grant, one, request),
        );
    if (verdict === undefined) continue;
    if ('reason' in verdict) {
      refusal = verdict;
      break;
    }
    covered.push(verdict);
    if (!isSingle) seats.add(verdict.coverage.use);
  }
  if (!isSingle) for (const { coverage } of covered) seats.remove(coverage.use);
  return refusal ?? covered;
}

/**
 * Whether a resume lists the held seats under their id. Another server may have used that id for a different grant. A
 * reload may change how the version is spelled.
 */
export function isSameGrant(listed: WireGrant, { feature, version, count }: Holding): boolean {
  if (listed.feature !== feature || listed.count !== count) return false;
  if (listed.version === version) return true;
  const areVersions = [listed.version, version].every((text) => versionSchema.safeParse(text).success);
  return areVersions && compareVersions(listed.version, version) === 0;
}

/** The failure of a call whose answer is not covered. */
export function notCoveredFailure({ reason, message }: NotCovered, feature: string): Failure {
  const advice = reason === 'EXPIRED' ? '' : ' Check that this is your license server.';
  return {
    code: 'NOT_COVERED',
    message: `The server issued a grant that its license does not cover. ${message}${advice}`,
    details: { reason, feature },
  };
}

/**
 * Checks the held grants against the license that the session's server has in effect. A renewal lets them last longer.
 * Ends and returns the grants whose license has expired, and those that the license of another triad's server does not
 * cover.
 */
export function recheckHoldings(holdings: Holdings, link: ServerLink): Holding[] {
  const [active] = link.licenses;
  if (active === undefined) return [];
  const nowMs = link.fetchedWallMs;
  const due = holdings.all().filter((held) => held.licensed?.license !== active || held.validUntilMs <= nowMs);
  const isOfTriad = ({ licensed }: Holding): boolean =>
    licensed !== undefined && (licensed.license.names(link.server.key) || active.succeeds(licensed.license));
  const foreign = new Set(due.filter((holding) => !isOfTriad(holding)));
  // These grants are recounted one by one, so that as many continue as the license allows.
  for (const holding of foreign) holdings.relicense(holding, undefined);
  for (const holding of due) {
    const { licensed, request } = holding;
    const claim: Claim =
      foreign.has(holding) && request !== undefined
        ? { kind: 'grant', request, answer: holding }
        : { kind: 'renewal', answer: holding };
    const coverage = checkCoverage(active.entitlements, claim, { nowMs, held: holdings.seatsBeside(request) });
    // The ledger keeps counting a grant by the terms of its checkout.
    if (coverage.isCovered)
      holdings.relicense(holding, {
        license: active,
        coverage: { ...coverage, use: (licensed?.coverage ?? coverage).use },
      });
    else if (licensed?.license.names(link.server.key) !== true || holding.validUntilMs <= nowMs)
      holdings.end(holding, coverage.reason === 'EXPIRED' ? 'expired' : 'removed', coverage.message);
  }
  return due.filter(({ end }) => end !== null);
}

function repeatedId({ id }: WireGrant): NotCovered {
  return { isCovered: false, reason: 'REQUEST', message: `Duplicate grant id: ${id}.` };
}
