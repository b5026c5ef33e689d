import { compareParsed, readVersion } from '../license/feature-versions.ts';
import type { SuppliedFeature } from '../license/packages.ts';
import { endText, featureSupportEndMs, releaseMs } from '../license/validity.ts';
import { foldCase } from '../policy/fold-case.ts';
import { withoutQualifiers } from '../policy/user-domains.ts';
import {
  type Claim,
  type ClaimAnswer,
  type ClaimRequest,
  type Coverage,
  coverageChecks,
  type NotCovered,
} from './claim.ts';
import type { EntitledPart, EntitledPool, EntitledSource, Entitlements } from './entitlements.ts';
import type { PoolUse, SeatTally } from './seat-tally.ts';

/**
 * A client's clock may be ahead of license time by this much, ms. Two days allow for a wrong time zone and a wrong day.
 */
export const clockAheadMsMax = 2 * 86_400_000;

/** The state of the client that checks a claim. */
export interface CoverageContext {
  /** The client's wall clock, UTC ms. Only the expiry is compared with it. */
  readonly nowMs: number;
  /** The seats and units that the client has already. */
  readonly held: Pick<SeatTally, 'with'>;
}

type NewClaim = Exclude<Claim, { kind: 'renewal' }>;

/**
 * Decides whether a verified license covers what a server has granted (guarantee C1 Covered
 * grants). The cases in `vectors/coverage.json` define it for clients in other languages. Never throws.
 */
export function checkCoverage(entitlements: Entitlements, claim: Claim, context: CoverageContext): Coverage {
  const mismatch = claim.kind === 'renewal' ? undefined : checkRequest(claim.request, claim.answer);
  if (mismatch !== undefined) return mismatch;
  const { feature, version } = claim.answer;
  const sources = entitlements.get(feature);
  if (sources === undefined) return refuse('FEATURE', `"${feature}" is not licensed.`);
  let refusal: NotCovered | undefined;
  for (const source of sourcesFor(sources, claim)) {
    const isReplaced = (pool: string): boolean => replaces(entitlements, source.pool, pool);
    const held = { with: (use: PoolUse) => context.held.with(use, isReplaced) };
    const coverage = checkSource(source, claim, { nowMs: context.nowMs, held });
    if (coverage.isCovered) return coverage;
    // The source that has passed the most checks gives the best reason.
    if (refusal === undefined || rankOf(coverage) > rankOf(refusal)) refusal = coverage;
  }
  return refusal ?? refuse('VERSION', `Version ${version} of "${feature}" is not licensed.`);
}

function checkRequest(request: ClaimRequest, answer: ClaimAnswer): NotCovered | undefined {
  const { feature, version, count, countMin = count } = request;
  if (answer.feature !== feature) return refuse('REQUEST', `"${feature}" was requested, not "${answer.feature}".`);
  if (version !== undefined && !(compare(answer.version, version) >= 0))
    return refuse('REQUEST', `Version ${version} of "${feature}" was requested, not ${answer.version}.`);
  if (answer.count >= countMin && answer.count <= count) return undefined;
  const range = countMin < count ? `${countMin} to ${count}` : `${count}`;
  return refuse('REQUEST', `Seats requested: ${range}, granted: ${answer.count}.`);
}

/**
 * The sources to check a claim against: those of the lowest licensed version that serves the granted version, and for a
 * renewal also all higher ones. Within a version, the source that the server names comes first.
 */
function sourcesFor(sources: readonly EntitledSource[], { kind, answer }: Claim): readonly EntitledSource[] {
  const { version, takes } = answer;
  const isNamed = ({ pool: { terms } }: EntitledSource): boolean =>
    terms.name === takes?.feature && compare(terms.version, takes.version) === 0;
  const serving = sources
    .filter((source) => compare(source.version, version) >= 0)
    .sort((a, b) => compare(a.version, b.version) || Number(isNamed(b)) - Number(isNamed(a)));
  return kind === 'renewal' ? serving : serving.filter((source) => compare(source.version, serving[0]!.version) === 0);
}

/** Whether `terms` has replaced the pool `key`: the license lacks that pool, and `terms` is its next higher version. */
function replaces(entitlements: Entitlements, { terms }: EntitledPool, key: string): boolean {
  if (!key.startsWith(`${terms.name} `)) return false;
  const version = key.slice(terms.name.length + 1);
  const isBetween = (source: EntitledSource): boolean =>
    source.price === undefined && compare(source.version, version) >= 0 && compare(source.version, terms.version) < 0;
  return compare(version, terms.version) < 0 && entitlements.get(terms.name)?.some(isBetween) !== true;
}

function checkSource(source: EntitledSource, claim: Claim, { nowMs, held }: CoverageContext): Coverage {
  const { pool, price } = source;
  const { terms } = pool;
  const use = useOf(source, claim);
  const refusal =
    claim.kind === 'renewal'
      ? checkExpiry(pool, nowMs)
      : (checkKind(terms, claim) ??
        checkRelease(terms, claim) ??
        checkExpiry(pool, nowMs) ??
        checkBorrow(pool, claim, use) ??
        checkCount(pool, claim, use, { nowMs, held }));
  if (refusal !== undefined) return refusal;
  const { license, endsAtMs } = lastPart(pool);
  const expiresAtMs = pool.parts.reduce((latestMs, part) => Math.max(latestMs, part.expiresAtMs), 0);
  return {
    isCovered: true,
    licenseId: license.id,
    licensee: license.licensee,
    vendorData: terms.vendorData,
    expiresAtMs: expiresAtMs === Infinity ? undefined : expiresAtMs,
    validUntilMs: endsAtMs + clockAheadMsMax,
    takes: price === undefined ? undefined : { feature: terms.name, version: terms.version, count: use.count },
    use,
  };
}

function useOf({ pool, price = 1 }: EntitledSource, claim: Claim): PoolUse {
  const count = claim.answer.count * price;
  if (claim.kind !== 'consumption')
    return { pool: pool.key, count, share: claim.kind === 'grant' ? shareOf(pool, claim.request) : undefined };
  // Units that never reset count from the start of their license. Other periods follow license time, which only the
  // server knows.
  const { metered, startsAt } = pool.terms;
  const period = metered === 'once' ? startsAt : claim.answer.resetsAtMs;
  return { pool: `${pool.key} ${metered} ${period}`, count, share: undefined };
}

/**
 * The key under which a request shares seats. The host is the same for all grants of a client, so it is not part of the
 * key. The sharing terms are part of it, as in the ledger: seats are not shared with grants from a license with other
 * terms.
 */
function shareOf({ sharing }: EntitledPool, { display, shareKey, user = '' }: ClaimRequest): PoolUse['share'] {
  const { fields, sharersMax } = sharing;
  if (fields.length === 0) return undefined;
  const values = [fields.includes('display') ? display : '', fields.includes('key') ? shareKey : ''];
  // A request that leaves out one of the fields shares with nobody.
  if (values.includes(undefined)) return undefined;
  const login = fields.includes('user') ? loginOf(user) : '';
  return { key: JSON.stringify([fields, sharersMax, login, ...values]), sharersMax: sharersMax || Infinity, user };
}

/** The client does not know the policy, so all names that any policy could treat as one user share their seats. */
function loginOf(user: string): string {
  const [, login] = withoutQualifiers(user);
  return foldCase(login);
}

function checkKind({ metered }: SuppliedFeature, { kind, answer }: NewClaim): NotCovered | undefined {
  if ((metered !== undefined) === (kind === 'consumption')) return undefined;
  const has = metered === undefined ? 'seats, not units' : 'units, not seats';
  return refuse('FEATURE', `"${answer.feature}" is licensed as ${has}.`);
}

function checkRelease(terms: SuppliedFeature, { kind, request }: NewClaim): NotCovered | undefined {
  const { feature, releasedAt } = request;
  // A borrow may be opened by a program that does not state its release.
  if (terms.supportedUntil === undefined || (kind === 'borrow' && releasedAt === undefined)) return undefined;
  const endMs = featureSupportEndMs(terms);
  if (releasedAt !== undefined && (releaseMs(releasedAt) ?? endMs) < endMs) return undefined;
  const release = releasedAt === undefined ? 'a release without a date' : `the release of ${releasedAt}`;
  return refuse('RELEASE', `"${feature}" is licensed for releases until ${endText(endMs)}, not for ${release}.`);
}

function checkExpiry(pool: EntitledPool, nowMs: number): NotCovered | undefined {
  const { endsAtMs } = lastPart(pool);
  if (nowMs < endsAtMs + clockAheadMsMax) return undefined;
  const today = new Date(nowMs).toISOString().slice(0, 10);
  return refuse(
    'EXPIRED',
    `The license for "${pool.terms.name}" expired on ${endText(endsAtMs)}, and this machine's date is ${today} UTC. If that date is wrong, correct the clock.`,
  );
}

function checkBorrow(pool: EntitledPool, claim: NewClaim, { count }: PoolUse): NotCovered | undefined {
  if (claim.kind !== 'borrow') return undefined;
  const { feature, sinceMs, untilMs } = claim.answer;
  const { borrow } = pool.terms;
  if (borrow === undefined) return refuse('BORROW', `"${feature}" may not be borrowed.`);
  const { endsAtMs } = lastPart(pool);
  if (untilMs > endsAtMs) return refuse('BORROW', `"${feature}" can't be borrowed past ${endText(endsAtMs)}.`);
  if (untilMs - sinceMs > borrow.longestSeconds * 1000)
    return refuse('BORROW', `"${feature}" may be borrowed for up to ${borrow.longestSeconds} s.`);
  if (count <= borrow.countMax) return undefined;
  return refuse('BORROW', `The borrow limit for "${pool.terms.name}" is ${borrow.countMax}; requested: ${count}.`);
}

function checkCount(
  { terms, parts }: EntitledPool,
  { kind }: NewClaim,
  use: PoolUse,
  { nowMs, held }: CoverageContext,
): NotCovered | undefined {
  const { seats, added, sharers } = held.with(use);
  if (terms.named !== undefined && use.count > 1)
    return refuse('COUNT', `"${terms.name}" allows one seat per named user; got ${use.count}.`);
  if (terms.named !== undefined && sharers > (terms.sharersMax ?? Infinity))
    return refuse('COUNT', `"${terms.name}" allows ${terms.sharersMax} checkouts per named user.`);
  // Overdraft seats are never borrowed.
  const licensed = mostAtOnce(parts, nowMs - clockAheadMsMax, kind !== 'borrow');
  // A grant that only shares held seats adds no seats, so it is covered even if a smaller license has fewer than are
  // held.
  const count = added === 0 ? use.count : seats;
  if (count <= licensed) return undefined;
  return refuse('COUNT', `The license limit for "${terms.name}" is ${licensed}; this client would hold ${count}.`);
}

/**
 * The highest count that is active at any one time from `fromMs` on. The client's clock may be behind, so a later
 * start counts too.
 */
function mostAtOnce(parts: readonly EntitledPart[], fromMs: number, withOverdraft: boolean): number {
  let most = 0;
  for (const { startsAtMs } of parts) {
    const atMs = Math.max(fromMs, startsAtMs);
    let count = 0;
    for (const part of parts)
      if (part.startsAtMs <= atMs && atMs < part.endsAtMs) count += part.count + (withOverdraft ? part.overdraft : 0);
    most = Math.max(most, count);
  }
  return most;
}

function lastPart({ parts }: EntitledPool): EntitledPart {
  return parts.reduce((last, part) => (part.endsAtMs > last.endsAtMs ? part : last));
}

/** As `compareVersions`, but NaN if two different texts are not both versions. */
function compare(a: string, b: string): number {
  if (a === b) return 0;
  const [first, second] = [readVersion(a), readVersion(b)];
  return first === undefined || second === undefined ? Number.NaN : compareParsed(first, second);
}

function rankOf({ reason }: NotCovered): number {
  return coverageChecks.indexOf(reason);
}

function refuse(reason: NotCovered['reason'], message: string): NotCovered {
  return { isCovered: false, reason, message };
}
