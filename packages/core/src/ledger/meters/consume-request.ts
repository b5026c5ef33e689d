import { sha256Hex } from '#crypto';
import { compareParsed } from '../../license/feature-versions.ts';
import type { ConsumeCommand } from '../commands/commands.ts';
import type { Denial } from '../contract/denial.ts';
import type { RecordedRequest } from '../contract/events.ts';
import { recordedRequestsVersion, timeStepsVersion } from '../contract/ledger-versions.ts';
import { ledgerLimits } from '../contract/limits.ts';
import type { LedgerReply } from '../contract/replies.ts';
import { refused } from '../contract/replies.ts';
import type { ConsumptionView } from '../contract/views.ts';
import { withRule } from '../denials/deciding-rule.ts';
import { deny } from '../denials/deny.ts';
import { denyTerms, requestedFeature } from '../denials/license-denials.ts';
import { denyAccess } from '../denials/policy-denials.ts';
import { noteDenial } from '../denials/repeated-denials.ts';
import { denyClosed } from '../denials/server-denials.ts';
import { evaluatePolicy } from '../policy/access.ts';
import type { Need } from '../pools/claims.ts';
import { needOf } from '../pools/claims.ts';
import { isClosed } from '../pools/closed-pools.ts';
import { covers } from '../pools/sources.ts';
import { remember } from '../sessions/remembered-results.ts';
import { type HolderIdentity, holderFor, viewHolder } from '../state/holder-identity.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import type { Pool, Session } from '../state/records.ts';
import {
  forgetConsumption,
  newConsumption,
  rememberedUntilMs,
  resetsAtMs,
  unitsLeft,
  unitsUsed,
  useUnits,
} from './meters.ts';

/** The pool that serves a consumption, and the number of units. */
interface Found {
  readonly pool: Pool;
  readonly count: number;
}

/** The text of a consumption: its answer and, from ledger version 16 on, what the record of a refund needs. */
interface StoredConsumption extends ConsumptionView {
  readonly by?: RecordedRequest & { readonly user: string; readonly host: string };
}

/** The hex digits of a request in the usage record. */
const requestChars = 24;

/** The refusal of an id whose units were refunded. It is stored as a result, so the state hash covers its wording. */
const givenBack = 'The units under this id were given back: draw a new one.';

/**
 * Uses up units of a metered feature. A repeat with the same id gets the same answer, also in another session (I5),
 * because a client may lose its session before it receives the answer.
 */
export function runConsume(state: LedgerState, session: Session, command: ConsumeCommand): LedgerReply {
  const { seq, consumption: id } = command;
  const { epoch } = session;
  if (state.endedById.get(id) !== undefined) {
    remember(state, session, { seq, type: 'refused', text: givenBack });
    return refused('REFUSED', givenBack);
  }
  if (state.consumptionsById.get(id) === undefined) {
    const holder = holderFor(state, session, command) ?? session;
    const decision = decideConsumption(state, session, command);
    if ('code' in decision) {
      noteDenial(state, holder, command, { code: decision.code, address: command.address });
      remember(state, session, { seq, type: 'denied', text: JSON.stringify(decision) });
      return { kind: 'denied', epoch, denial: decision };
    }
    consume(state, holder, command, decision);
  }
  remember(state, session, { seq, type: 'consumed', text: id });
  return answerConsumption(state, session, id);
}

/** The answer to the first request and to every repeat. */
export function answerConsumption(state: LedgerState, { epoch }: Session, id: string): LedgerReply {
  const consumption = state.consumptionsById.get(id);
  if (consumption === undefined)
    return refused('REFUSED', 'The units were returned, or their consumption is no longer remembered.');
  const { by: _, ...view } = JSON.parse(consumption.text) as StoredConsumption;
  return { kind: 'consumed', epoch, consumption: view };
}

/** Refunds units whose client gave up before it received the answer. Has no effect on the counter of a past period. */
export function refundUnits(state: LedgerState, id: string): void {
  const consumption = state.consumptionsById.get(id);
  if (consumption === undefined) return;
  const meter = state.meters.get(consumption.meter);
  if (meter !== undefined && (state.version < timeStepsVersion || state.finalTimeMs < meter.endMs)) {
    const { feature, version, count, by } = JSON.parse(consumption.text) as StoredConsumption;
    state.touch(meter);
    meter.used = Math.max(0, meter.used - count);
    state.events.push({
      kind: 'unconsumed',
      feature,
      version,
      count,
      ...(by && { of: { ...by, sinceMs: consumption.sinceMs } }),
    });
  }
  forgetConsumption(state, consumption);
}

function consume(state: LedgerState, holder: HolderIdentity, command: ConsumeCommand, { pool, count }: Found): void {
  const { consumption: id } = command;
  const { user, host } = holder;
  const recorded = state.version < recordedRequestsVersion ? undefined : recordedRequest(holder, command);
  const meter = useUnits(state, pool, count);
  const resets = resetsAtMs(state, pool);
  const view: ConsumptionView = {
    feature: pool.featureName,
    version: pool.version.text,
    count,
    left: unitsLeft(state, pool),
    ...(resets === undefined ? {} : { resetsAtMs: resets }),
    ...(unitsUsed(state, pool) > pool.units!.count ? { overdraft: true } : {}),
    ...(state.timeMs < pool.expiresAtMs ? {} : { inGrace: true }),
  };
  const consumption = newConsumption({
    serial: state.nextSerial(),
    id,
    meter: meter.serial,
    sinceMs: state.timeMs,
    text: JSON.stringify(recorded === undefined ? view : { ...view, by: { ...recorded, user, host } }),
  });
  state.add(consumption);
  state.consumptionsById.set(id, consumption);
  state.events.push({ kind: 'consumed', consumption: view, user, host, ...recorded });
}

/**
 * Whoever knows the client's id can have the units refunded, so the record has a hash. It covers what was asked for,
 * since two instances can't notice that one key was used for different requests.
 */
function recordedRequest(holder: HolderIdentity, { consumption, feature, count }: ConsumeCommand): RecordedRequest {
  const { user, host: _, ...optional } = viewHolder(holder);
  const request = sha256Hex(JSON.stringify(['lic request', consumption, user, feature, count])).slice(0, requestChars);
  return { request, ...optional };
}

/** Chooses the pool and the number of units: all of the count or, if fewer will do, as many as are left. */
export function decideConsumption(
  state: LedgerState,
  session: Session,
  command: Omit<ConsumeCommand, 'consumption' | 'kind'>,
): Found | Denial {
  const need = needOf(command);
  const decision = decide(state, session, command, need);
  return 'code' in decision ? withRule(state, decision, need) : decision;
}

function decide(
  state: LedgerState,
  session: Session,
  command: Omit<ConsumeCommand, 'consumption' | 'kind'>,
  need: Need,
): Found | Denial {
  const feature = requestedFeature(state, command, need);
  if ('code' in feature) return feature;
  if (feature.pools[0]?.units === undefined)
    return deny('NOT_METERED', command, `"${command.feature}" has seats, not units.`);
  const unlicensed = denyTerms(state, command, feature, need);
  if (unlicensed !== undefined) return unlicensed;
  if (isClosed(state, feature.name)) return denyClosed(state, command);
  if (command.isHalted === true) return deny('STATE_DIFFERS', command, 'Two servers disagree about what was used.');
  if (state.consumptions.size >= ledgerLimits.consumptionsMax)
    return deny('TOO_MANY_CONSUMPTIONS', command, `${state.consumptions.size} were made lately.`, {
      earliestMs: rememberedUntilMs(state.consumptions.first()!),
    });
  const { address = '' } = command;
  const holder = holderFor(state, session, command);
  const barred = denyAccess(evaluatePolicy(state, feature.name, { session, holder, display: '', address }), command);
  if (barred !== undefined) return barred;
  const pools = feature.pools.filter((pool) => pool.isUsable && isFor(pool, need));
  return choose(state, pools, command) ?? denyUsedUp(state, pools, command);
}

/** Whether the pool's version and maintenance period satisfy the request. */
function isFor(pool: Pool, { version, releasedAtMs }: Need): boolean {
  return (version === undefined || compareParsed(pool.version, version) >= 0) && covers(pool, releasedAtMs);
}

/**
 * The pool of the lowest version that has enough units. Overdraft is used only if no pool has enough within its count.
 */
function choose(
  state: LedgerState,
  pools: readonly Pool[],
  { count, countMin = count }: Pick<ConsumeCommand, 'count' | 'countMin'>,
): Found | undefined {
  const within = (pool: Pool) => unitsLeft(state, pool);
  const beyond = (pool: Pool) => roomIn(state, pool);
  for (const least of new Set([count, countMin]))
    for (const has of [within, beyond]) {
      const pool = pools.find((one) => has(one) >= least);
      if (pool !== undefined) return { pool, count: Math.min(count, has(pool)) };
    }
  return undefined;
}

function roomIn(state: LedgerState, pool: Pool): number {
  return pool.units!.count + pool.units!.overdraft - unitsUsed(state, pool);
}

function denyUsedUp(state: LedgerState, pools: readonly Pool[], command: Pick<ConsumeCommand, 'feature' | 'count'>) {
  const sum = (of: (pool: Pool) => number) => pools.reduce((total, pool) => total + of(pool), 0);
  const [count, overdraft] = [sum(({ units }) => units!.count), sum(({ units }) => units!.overdraft)];
  const used = sum((pool) => unitsUsed(state, pool));
  const resets = Math.min(...pools.map((pool) => resetsAtMs(state, pool) ?? Number.POSITIVE_INFINITY));
  const beyond = overdraft === 0 ? '' : ` (and ${overdraft} of overdraft)`;
  const anew = Number.isFinite(resets) ? ` The counter begins anew at ${new Date(resets).toISOString()}.` : '';
  return deny('USED_UP', command, `${used} of ${count}${beyond} units of "${command.feature}" are used.${anew}`, {
    count,
    ...(overdraft > 0 ? { overdraft } : {}),
    inUse: used,
    ...(Number.isFinite(resets) ? { earliestMs: resets } : {}),
  });
}
