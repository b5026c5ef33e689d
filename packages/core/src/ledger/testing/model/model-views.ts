import type { Ledger } from '../../ledger.ts';
import type { LedgerKeys } from '../ledger-keys.ts';
import { viewBorrowed, viewLingering } from './model-grant-views.ts';
import { keyOf, withoutId } from './model-replies.ts';
import { coveredBy, isMetered, poolsOf, sum } from './model-terms.ts';
import type { ReferenceModel } from './reference-model.ts';

/** A requester whom no rule names. */
const nobody = { user: '', host: '', project: '', product: '', display: '', address: '' };

/** The views of the model's state. */
export function viewsOfModel(model: ReferenceModel) {
  return {
    grants: [
      ...model.held.map((grant) => model.view(grant)),
      ...model.lingering.map(viewLingering),
      ...model.borrowed.map((borrow) => viewBorrowed(borrow, model.pool(borrow.pool))),
    ],
    named: model.viewNames(),
    ending: model.held.filter(({ ending }) => ending !== null).map(({ key }) => key),
    queues: featuresOf(model).map((name) => model.entriesFor(name).map(({ key }) => key)),
    sessions: [...model.clients.keys()].sort(),
    inUse: poolsOf(model.features).map((pool) => (isMetered(pool) ? model.usedOf(pool) : model.inUse(pool.key))),
    atLimit: poolsOf(model.features).map(({ key }) => model.atLimit(key)),
    reserved: reservedFeatures(model).map((name) => sum(model.sharesOfOthers(name).map(({ seats }) => seats))),
    signIns: model.administrators.signInsAt(model.timeMs).map(({ key, role }) => `${key} ${role}`),
    roleSinceMs: expiringRoles(model).map(({ sinceMs }) => sinceMs),
    acknowledged: [...model.administrators.acknowledged],
    personalKeys: model.issued.map((one) => {
      const { name, key, isJob, isService, untilMs } = one;
      const sinceMs = untilMs === undefined ? undefined : one.sinceMs;
      return { name, key, isJob, ...(isService && { isService }), untilMs, sinceMs, standing: model.standingOf(one) };
    }),
    requiresKeys: model.requiresKeys,
  };
}

/** The same views of a ledger's state. */
export function viewsOfLedger(ledger: Ledger, model: ReferenceModel, { keyOf: keyOfGrant }: LedgerKeys) {
  const pools = new Map(ledger.pools().map((pool) => [`${pool.feature} ${pool.version}`, pool]));
  return {
    grants: [...ledger.grants()].map((grant) => withoutId(grant, keyOfGrant)),
    named: [...ledger.namedSeats()],
    ending: [...ledger.endingGrants()].map(({ id }) => keyOfGrant(id)),
    queues: featuresOf(model).map((name) =>
      [...ledger.queue(name)].map(({ session, checkoutSeq }) => keyOf(session, checkoutSeq)),
    ),
    sessions: [...ledger.sessionIds()].sort(),
    inUse: poolsOf(model.features).map(({ key }) => pools.get(key)?.inUse),
    atLimit: poolsOf(model.features).map(({ key }) => pools.get(key)?.atLimit ?? 0),
    reserved: reservedFeatures(model).map((name) => ledger.explainPolicy(name, nobody).keptForOthers),
    signIns: ledger.signIns?.().map(({ key, role }) => `${key} ${role}`),
    roleSinceMs: expiringRoles(model).map(({ key }) => ledger.roleSinceMs?.(key)),
    acknowledged: ledger.acknowledgements().map(({ id }) => id),
    personalKeys: model.issued.map(({ key }) => ledger.personalKeyBy?.(key)),
    requiresKeys: ledger.requiresPersonalKeys?.(),
  };
}

function expiringRoles({ administrators }: ReferenceModel): readonly { key: string; sinceMs: number }[] {
  return administrators.roles().filter(({ untilMs }) => untilMs !== undefined);
}

function reservedFeatures({ policy }: ReferenceModel): readonly string[] {
  return policy?.rules.flatMap(({ kind, feature }) => (kind === 'reserve' && feature !== '*' ? feature : [])) ?? [];
}

/** All features that can have a queue. */
function featuresOf(model: ReferenceModel): readonly string[] {
  const names = poolsOf(model.features).flatMap((pool) => [pool.name, ...coveredBy(pool).map(({ name }) => name)]);
  return [...new Set([...names, ...model.entries().map(({ feature }) => feature)])];
}
