import type { EndReason, GrantView, Ledger, LedgerEvent, PolicyRule } from '@lic/core';
import type { ReferenceModel } from '@lic/core/internal/testing';
import type { FirstApplied } from '../checks/log-checks.ts';
import { packagedVersion } from '../workload/covering.ts';
import type { Coverage, RarePath } from './rare-paths.ts';

const byDenial: Readonly<Record<string, RarePath>> = {
  NOT_STARTED: 'notStarted',
  EXPIRED: 'expired',
  RELEASE_NOT_COVERED: 'notCovered',
  EXCLUDED: 'excluded',
  NOT_INCLUDED: 'notIncluded',
  MAX_REACHED: 'maxReached',
  RESERVED: 'reserved',
  NOT_NAMED: 'notNamed',
  CHANGES_USED: 'changesUsed',
  USED_UP: 'usedUp',
};

const byEnd: Partial<Record<EndReason, RarePath>> = { expired: 'endedByTime', disconnected: 'disconnected' };

const bySelector: Partial<Record<NonNullable<PolicyRule['by']>, RarePath>> = {
  address: 'ruledByAddress',
  display: 'ruledByDisplay',
  project: 'ruledByProject',
  product: 'ruledByProduct',
  group: 'ruledByGroup',
  hostGroup: 'ruledByHostGroup',
};

/** Recognises rare paths of licenses and policies. */
export class RulePaths {
  readonly #coverage: Coverage;
  /** Keyed by session and sequence number: seats that are waited for. */
  readonly #waited = new Map<string, number>();
  /** Keyed by grant: until when its seats linger, in license time. */
  readonly #lingering = new Map<string, number>();
  /** The unused seats of the policy's reservations after the last entry. */
  #reserved = '';

  constructor(coverage: Coverage) {
    this.#coverage = coverage;
  }

  /** Called once for each entry of the log, after the model has applied it. */
  applied(entry: FirstApplied, model: ReferenceModel | undefined): void {
    const { command, result, ledger } = entry;
    const { reply, events } = result;
    const rules = ledger.policy()?.document.rules ?? [];
    if (reply.kind === 'denied') {
      const { code, rule } = reply.denial;
      this.#reach(byDenial[code]);
      const line = rules.find((one) => rule?.source === 'policy' && rule.where === `line ${one.line}`);
      if (line?.by !== undefined) this.#reach(bySelector[line.by]);
    }
    if (command.kind === 'consume' && reply.kind === 'consumed')
      this.#reach(events.some(({ kind }) => kind === 'consumed') ? 'consumed' : 'consumptionRepeated');
    if (events.some(({ kind }) => kind === 'policyChanged') && model !== undefined && model.held.length > 0) {
      this.#reach('policyBesideGrants');
      if (model.isBeyondLimits()) this.#reach('policyBelowUse');
    }
    const reserved = rules.flatMap(({ kind, feature }) => (kind === 'reserve' ? model?.reserved(feature) : [])).join();
    if (command.kind === 'members' && reserved !== this.#reserved) this.#reach('reservationRecounted');
    this.#reserved = reserved;
    if (reply.kind === 'queued') this.#waited.set(keyOf(reply.entry), reply.entry.count);
    for (const event of events) this.#note(event, entry, rules.length > 0 ? model : undefined);
  }

  /** `model` is set if a policy has rules. */
  #note(event: LedgerEvent, { command, ledger }: FirstApplied, model: ReferenceModel | undefined): void {
    switch (event.kind) {
      case 'granted':
        this.#granted(event, ledger, model);
        return;
      case 'ended':
        this.#reach(byEnd[event.reason]);
        return;
      case 'lingering':
        if (this.#lingering.has(event.grant.id)) this.#reach('lingerTaken');
        this.#lingering.set(event.grant.id, event.grant.untilMs ?? 0);
        return;
      case 'lingered':
        this.#reach((this.#lingering.get(event.grant.id) ?? 0) <= command.at ? 'lingered' : 'lingerTaken');
        this.#lingering.delete(event.grant.id);
        return;
      case 'queued':
        if (event.entry.limit === 'waiting') this.#reach('limitAwaited');
        return;
      case 'admitted':
        this.#reach('admitted');
        return;
      case 'unqueued':
        if (['EXCLUDED', 'NOT_INCLUDED'].includes(event.denial?.code ?? ''))
          this.#reach(command.kind === 'members' ? 'excludedBySync' : 'excludedFromQueue');
        return;
      case 'seatNamed': {
        const { seat, from } = event;
        const isLeft = [...ledger.grants()].some(({ feature, user }) => feature === seat.feature && user === from);
        if (from !== undefined) this.#reach(isLeft ? 'seatLeft' : 'seatChanged');
        return;
      }
      case 'movedIn':
        this.#reach('versionMoved');
        return;
      case 'unconsumed':
        this.#reach('consumptionGivenBack');
        return;
      default:
        return;
    }
  }

  #granted(
    { grant, fromQueue, place = '' }: Extract<LedgerEvent, { kind: 'granted' }>,
    ledger: Ledger,
    model: ReferenceModel | undefined,
  ): void {
    const { version, share, takes, feature, count } = grant;
    if (fromQueue && count < (this.#waited.get(keyOf(grant)) ?? 0)) this.#reach('partFromQueue');
    if (grant.overdraft === true) this.#reach('overdrawn');
    if (grant.fromBooking === true) this.#reach('drawn');
    if (grant.booked !== undefined && fromQueue) this.#reach('bookedFromQueue');
    if (grant.inGrace === true) this.#reach('graceTaken');
    if (version === packagedVersion) this.#reach('packageTaken');
    if (takes !== undefined && fromQueue) this.#reach('coveredFromQueue');
    if (takes?.feature === 'units') this.#reach('tokensTaken');
    const sharers = share === undefined ? [] : [...ledger.grants()].filter((one) => one.share === share);
    if (sharers.length > 1) this.#reach('shareJoined');
    if (takes !== undefined && new Set(sharers.map((one) => one.feature)).size > 1) this.#reach('suiteShared');
    if (model === undefined) return;
    if (model.hasReservation(grant)) this.#reach('reservationUsed');
    const isOlder = (id: string): boolean => Number(id.slice(1)) < Number(place.slice(1));
    const waiting = fromQueue ? [...ledger.queue(feature)] : [];
    if (waiting.some((entry) => entry.feature === feature && entry.limit === undefined && isOlder(entry.id)))
      this.#reach('priorityServed');
  }

  #reach(path: RarePath | undefined): void {
    if (path !== undefined) this.#coverage.sometimes(path);
  }
}

function keyOf({ session, checkoutSeq }: Pick<GrantView, 'session' | 'checkoutSeq'>): string {
  return `${session}/${checkoutSeq}`;
}
