import type { CheckoutItem } from '../commands/commands.ts';
import type { DenialCode } from '../contract/denial-codes.ts';
import { boundedDenialsVersion, holderFieldsVersion, termsVersion } from '../contract/ledger-versions.ts';
import { ledgerLimits } from '../contract/limits.ts';
import type { HolderIdentity } from '../state/holder-identity.ts';
import type { DeniedCounts, LedgerState } from '../state/ledger-state.ts';
import type { FieldsOf } from '../state/record-fields.ts';
import { kinds } from '../state/record-kinds.ts';
import type { DeniedCheckout } from '../state/standalone-records.ts';

/**
 * The key under which equal denials are counted, as JSON: who was denied what and, from `boundedDenialsVersion` on,
 * from which address. From `holderFieldsVersion` on, a project and a service's account follow if there is either.
 */
type Denied = readonly [
  user: string,
  host: string,
  feature: string,
  version: string,
  count: number,
  code: DenialCode,
  address?: string,
  project?: string,
  via?: string,
];

/** The placeholder for names when different denials are counted together. */
const several = '*';

/**
 * Records a denial. Equal denials within `denialsJoinedMs` are counted and recorded together, so that a client that
 * repeats its request does not fill the usage record (docs/reference/usage-record.md, Records). Beyond
 * `denialsPerAddressMax` different denials, all further ones of an address are counted together. A service's users
 * have higher limits of their own. Labels make no difference, so only the first record has one.
 */
export function noteDenial(
  state: LedgerState,
  { user, host, project = '', via = '', label }: Pick<HolderIdentity, 'user' | 'host'> & Partial<HolderIdentity>,
  { feature, version = '', count }: Pick<CheckoutItem, 'feature' | 'version' | 'count'>,
  { code, address = '' }: { readonly code: DenialCode; readonly address?: string | undefined },
): void {
  if (state.version < termsVersion) return;
  const denied: Denied = [user, host, feature, version, count, code];
  if (state.version < boundedDenialsVersion) {
    if (isCounted(state, denied)) return;
    if (state.denied.size >= ledgerLimits.denialsJoinedMax) endCount(state, state.denied.first()!.key);
    recordFirst(state, denied);
    return;
  }
  const isPlain = state.version < holderFieldsVersion || (project === '' && via === '');
  const withAddress: Denied = isPlain
    ? [user, host, feature, version, count, code, address]
    : [user, host, feature, version, count, code, address, project, via];
  if (isCounted(state, withAddress)) return;
  if (hasRoomFor(state, withAddress)) recordFirst(state, withAddress, label);
  else if (state.deniedCounts.own.total < ledgerLimits.denialsJoinedMax)
    countDenial(state, [several, address, several, '', 1, code, address]);
  else countDenial(state, [several, several, several, '', 1, code, '']);
}

/**
 * Records the denials that were counted for `denialsJoinedMs`, at most `budget` of them. Counting continues for denials
 * that were repeated in that time.
 */
export function recordRepeats(state: LedgerState, budget: number): void {
  if (state.denied.size === 0) return;
  let left = budget;
  for (let oldest = state.denied.first(); oldest !== undefined && left > 0; oldest = state.denied.first()) {
    if (oldest.sinceMs + ledgerLimits.denialsJoinedMs > state.timeMs) return;
    const { key, times } = oldest;
    endCount(state, key);
    if (times > 0) beginCount(state, key);
    left--;
  }
}

export function newDenied(fields: FieldsOf<'denied'>): DeniedCheckout {
  return { kind: kinds.denied, ...fields, isDirty: true, isLive: true };
}

/** Adds a count to the indexes. */
export function linkDenied(state: LedgerState, denied: DeniedCheckout): void {
  state.deniedByKey.set(denied.key, denied);
  addToCounts(state, denied.key, 1);
}

function hasRoomFor(state: LedgerState, denied: Denied): boolean {
  const counts = countsFor(state, denied);
  const ofAddress = counts.byAddress.get(addressOf(denied) ?? '') ?? 0;
  return counts === state.deniedCounts.own
    ? counts.total < ledgerLimits.denialsJoinedMax && ofAddress < ledgerLimits.denialsPerAddressMax
    : counts.total < ledgerLimits.serviceDenialsJoinedMax && ofAddress < ledgerLimits.serviceDenialsPerAddressMax;
}

function countsFor({ deniedCounts }: LedgerState, denied: Denied): DeniedCounts {
  const [, , , , , , , , via = ''] = denied;
  return via === '' ? deniedCounts.own : deniedCounts.ofServices;
}

function addressOf([, , , , , , address]: Denied): string | undefined {
  return address;
}

function countDenial(state: LedgerState, denied: Denied): void {
  if (!isCounted(state, denied)) recordFirst(state, denied);
}

/** Counts a denial if an equal one was recorded shortly before. */
function isCounted(state: LedgerState, denied: Denied): boolean {
  const known = state.deniedByKey.get(JSON.stringify(denied));
  if (known === undefined) return false;
  state.touch(known);
  known.times++;
  return true;
}

function recordFirst(state: LedgerState, denied: Denied, label?: string): void {
  emitDenied(state, denied, 1, label);
  beginCount(state, JSON.stringify(denied));
}

function beginCount(state: LedgerState, key: string): void {
  const denied = newDenied({ serial: state.nextSerial(), key, sinceMs: state.timeMs, times: 0 });
  state.add(denied);
  linkDenied(state, denied);
}

function endCount(state: LedgerState, key: string): void {
  const denied = state.deniedByKey.get(key)!;
  if (denied.times > 0) emitDenied(state, JSON.parse(key) as Denied, denied.times);
  state.delete(denied);
  state.deniedByKey.delete(key);
  addToCounts(state, key, -1);
}

function addToCounts(state: LedgerState, key: string, more: 1 | -1): void {
  const denied = JSON.parse(key) as Denied;
  const counts = countsFor(state, denied);
  counts.total += more;
  const address = addressOf(denied);
  if (address === undefined) return;
  const count = (counts.byAddress.get(address) ?? 0) + more;
  if (count === 0) counts.byAddress.delete(address);
  else counts.byAddress.set(address, count);
}

function emitDenied(state: LedgerState, denied: Denied, times: number, label?: string): void {
  const [user, host, feature, version, count, code, , project, via] = denied;
  const asked = version === '' ? { feature, count } : { feature, version, count };
  const names = { user, host, ...(project && { project }), ...(via && { via }), ...(label && { label }) };
  state.events.push({ kind: 'denied', code, ...asked, ...names, times });
}
