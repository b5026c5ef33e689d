import type { GrantView, Ledger } from '@lic/core';
import { activityLimits } from '@lic/protocol/internal';
import type { RequestsInFlight } from '../table/requests-in-flight.ts';
import type { Binding } from '../table/session-record.ts';
import type { SessionTable } from '../table/session-table.ts';
import type { HoldTimers } from './hold-timers.ts';
import type { IdleTimes } from './idle-monitor.ts';

/** The sessions that are silent and the grants that are idle, each with the duration of that state, ms. */
export interface Activity {
  readonly silent: [session: string, ms: number][];
  readonly idle: [grant: string, ms: number][];
  /** The *ending* grants, each with the time until its seats are free at the latest, ms. */
  readonly ending: [grant: string, ms: number][];
}

const sessionsPerStep = 128;

export interface ClientActivityParts {
  readonly ledger: Pick<
    Ledger,
    'grant' | 'session' | 'sessionIds' | 'leaseExtensionMs' | 'endingGrants' | 'endingHoldMs'
  >;
  readonly table: Pick<SessionTable, 'bindingOf' | 'isSettled'>;
  readonly holds: Pick<HoldTimers, 'silentMs' | 'endingLeftMs'>;
  readonly inFlight: Pick<RequestsInFlight, 'has'>;
}

/**
 * Tracks how long sessions are silent and grants are idle, which only the leader knows. The lists of grants show these
 * times, but no decision depends on them.
 */
export class ClientActivity {
  readonly #parts: ClientActivityParts;
  /** The idle grants of each connection's last heartbeat. They are forgotten with the connection. */
  readonly #idle = new WeakMap<Binding, Activity['idle']>();

  constructor(parts: ClientActivityParts) {
    this.#parts = parts;
  }

  /** Records the idle times of a heartbeat that the leader has confirmed. */
  received(session: string, times: IdleTimes | undefined): void {
    const { table, ledger } = this.#parts;
    const binding = table.bindingOf(session);
    if (binding === undefined) return;
    // A client may only report its own grants.
    const idle = times?.filter(
      ({ grant, ms }) => ms >= activityLimits.idleMsMin && ledger.grant(grant)?.session === session,
    );
    if (idle === undefined) this.#idle.delete(binding);
    else this.#idle.set(binding, [...new Map(idle.map(({ grant, ms }) => [grant, ms]))]);
  }

  /** Collects the activity of all sessions. It yields between batches, so that other work can run. */
  *report(): Generator<void, Activity> {
    const { ledger, table, holds } = this.#parts;
    const activity: Activity = { silent: [], idle: [], ending: [] };
    let seen = 0;
    for (const session of ledger.sessionIds()) {
      const silentMs = Math.floor(holds.silentMs(session));
      if (silentMs > this.#normalSilenceMs(session)) activity.silent.push([session, silentMs]);
      const binding = table.bindingOf(session);
      for (const grant of (binding && this.#idle.get(binding)) ?? []) activity.idle.push(grant);
      if (++seen % sessionsPerStep === 0) yield;
    }
    for (const grant of ledger.endingGrants()) {
      activity.ending.push([grant.id, this.freeInMs(grant)]);
      if (++seen % sessionsPerStep === 0) yield;
    }
    return activity;
  }

  /** Whether the session has lost its connection, or is late with its heartbeats. */
  hasStoppedResponding(session: string): boolean {
    const { table, holds, inFlight } = this.#parts;
    // A session is bound only with the answer to its first request or resume.
    if (inFlight.has(session)) return false;
    return !table.isSettled(session) || holds.silentMs(session) > this.#normalSilenceMs(session);
  }

  /**
   * The time until the seats of an *ending* grant are free at the latest, ms. The reclaim timeout of a client that has
   * stopped responding began before the grant was ending, and a client that returns acknowledges the end.
   */
  freeInMs(grant: GrantView): number {
    const { ledger, holds } = this.#parts;
    const untilReclaimMs = this.hasStoppedResponding(grant.session)
      ? ledger.endingHoldMs(grant) - holds.silentMs(grant.session)
      : Number.POSITIVE_INFINITY;
    return Math.max(0, Math.ceil(Math.min(holds.endingLeftMs(grant.id), untilReclaimMs)));
  }

  /**
   * The longest silence of a healthy client, ms. A client sends a heartbeat in each quarter of its lease, and
   * reconnects immediately if it has lost its connection.
   */
  #normalSilenceMs(session: string): number {
    const { ledger, table } = this.#parts;
    const halfLeaseMs = ((ledger.session(session)?.leaseMsMin ?? Infinity) + ledger.leaseExtensionMs()) / 2;
    return table.isSettled(session) ? halfLeaseMs : Math.min(halfLeaseMs, activityLimits.disconnectedMsMin);
  }
}
