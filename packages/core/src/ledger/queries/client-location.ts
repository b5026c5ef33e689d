import { type PolicyRule, type RequesterAttributes, type RuleView, viewRule } from '../../policy/document.ts';
import type { PolicyIndex } from '../../policy/policy-index.ts';
import { dimensionOf } from '../../policy/rule-subjects.ts';
import type { DenialCode } from '../contract/denial-codes.ts';
import { userKey } from '../pools/holders.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import { explainPolicy, presentSources } from './policy-explanation.ts';

// Every real client has a host and an address, but an administrator who asks about a user may know neither.

/** The host and the address of a client; '' if unknown. */
export type ClientLocation = Pick<RequesterAttributes, 'host' | 'address'>;

/** An unknown part of a client's location, and a rule through which it could change whether a checkout is granted. */
export interface LocationDependency extends RuleView {
  readonly property: keyof ClientLocation;
}

interface Sighting extends ClientLocation {
  readonly user: string;
  /** The user of the client, which may be a service's account. */
  readonly account: string;
  readonly feature: string;
}

const sightingsPerStep = 128;

/**
 * Where a user holds, borrows or waits for seats, preferably those of `feature`. Locations that contradict the
 * requester's known host or address are skipped. With `via`, it is where that service runs. O(grants + queue entries),
 * in steps.
 */
export function* locateUser(
  state: LedgerState,
  feature: string,
  requester: ClientLocation & Pick<RequesterAttributes, 'user' | 'via'>,
): Generator<void, ClientLocation | undefined> {
  const names = state.userGroups?.names;
  const personOf = (user: string): string => names?.canonical(user) ?? userKey(state, user);
  const hostKey = (host: string): string => names?.foldedHost(host) ?? host;
  const matches = ({ user, account, host, address }: Sighting): boolean =>
    personOf(requester.via === undefined ? user : account) === personOf(requester.via ?? requester.user) &&
    (requester.host === '' || hostKey(host) === hostKey(requester.host)) &&
    (requester.address === '' || address === requester.address);
  let found: Sighting | undefined;
  let checked = 0;
  for (const sighting of sightings(state)) {
    if (++checked % sightingsPerStep === 0) yield;
    if (matches(sighting) && (sighting.feature === feature || found?.feature !== feature)) found = sighting;
  }
  return found && { host: found.host, address: found.address };
}

/** Later sightings are more likely to be current. */
function* sightings(state: LedgerState): Generator<Sighting> {
  for (const { user, host, address, pool, covered } of state.borrows.walk())
    yield { user, account: user, host, address, feature: covered?.feature ?? pool.featureName };
  for (const { session, holder = session, address, pool, covered } of state.grants.walk())
    yield {
      user: holder.user,
      account: session.user,
      host: session.host,
      address,
      feature: covered?.feature ?? pool.featureName,
    };
  for (const { session, holder = session, address, feature } of state.queuedCheckouts.walk())
    yield { user: holder.user, account: session.user, host: session.host, address, feature: feature.name };
}

/** The denials that access to another pool, or a reservation, can turn into a grant. */
const liftableCodes: readonly DenialCode[] = [
  'EXCLUDED',
  'NOT_INCLUDED',
  'MAX_REACHED',
  'COUNT_TOO_HIGH',
  'RESERVED',
  'NO_SEATS',
];

/**
 * The unknown parts of the requester's location through which the policy could reverse the outcome of a checkout.
 * `code` is the denial without them, or undefined for a grant. O(rules).
 */
export function locationDependencies(
  state: LedgerState,
  feature: string,
  requester: RequesterAttributes,
  code: DenialCode | undefined,
): readonly LocationDependency[] {
  const { policy } = state;
  if (policy === undefined || (code !== undefined && !liftableCodes.includes(code))) return [];
  const sources = presentSources(state, feature);
  const pools = [...new Set(sources.map(({ pool }) => pool.featureName))];
  const rules =
    code === undefined
      ? [...new Set([feature, ...pools])].flatMap((name) => [
          ...rulesOf(policy, name, 'exclude'),
          ...rulesOf(policy, name, 'max'),
        ])
      : liftingRules(policy, { feature, pools, requester, code });
  // A seat that the host shares already does not count against a limit again.
  const isSharedByHost = sources.some(({ pool }) => pool.sharedBy.includes('host') && pool.holders.size > 0);
  const sharingLifts =
    isSharedByHost && code === 'MAX_REACHED' ? explainPolicy(state, feature, requester).rule : undefined;
  return (['host', 'address'] as const).flatMap((property) => {
    if (requester[property] !== '') return [];
    const named = rules.find(({ by }) => by !== undefined && dimensionOf[by] === property);
    if (named !== undefined) return { property, ...viewRule(named) };
    return property === 'host' && sharingLifts !== undefined ? { property, ...sharingLifts } : [];
  });
}

interface DeniedCheckout {
  readonly feature: string;
  /** The features whose seats could serve it. */
  readonly pools: readonly string[];
  readonly requester: RequesterAttributes;
  readonly code: DenialCode;
}

/** The rules that could lift a denial if they matched the requester. */
function liftingRules(policy: PolicyIndex, { feature, pools, requester, code }: DeniedCheckout): readonly PolicyRule[] {
  const missedList = (name: string): readonly PolicyRule[] => {
    const { excludedBy, notIncludedBy } = policy.evaluate(name, requester);
    if (excludedBy !== undefined || notIncludedBy === undefined) return [];
    return rulesOf(policy, name, 'include').filter((rule) => rule.feature === notIncludedBy.feature);
  };
  const { excludedBy, notIncludedBy } = policy.evaluate(feature, requester);
  if (excludedBy !== undefined || notIncludedBy !== undefined) return missedList(feature);
  const lacksSeats = code === 'RESERVED' || code === 'NO_SEATS';
  const reserving = lacksSeats ? pools.filter((name) => policy.of(name).reservations.kept > 0) : [];
  return [...pools.flatMap(missedList), ...reserving.flatMap((name) => rulesOf(policy, name, 'reserve'))];
}

function rulesOf({ document }: PolicyIndex, feature: string, kind: PolicyRule['kind']): readonly PolicyRule[] {
  return document.rules.filter((rule) => rule.kind === kind && (rule.feature === feature || rule.feature === '*'));
}
