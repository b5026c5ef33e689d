import type { Ledger } from '@lic/core';
import { activityLimits } from '@lic/protocol';
import type { Binding, Bindings } from './bindings.ts';
import type { HoldTimers } from './hold-timers.ts';
import type { IdleTimes } from './idle-monitor.ts';

/** The sessions that are silent and the grants that are idle, each with the duration of that state, ms. */
export interface Activity {
  readonly silent: [session: string, ms: number][];
  readonly idle: [grant: string, ms: number][];
}

const sessionsPerStep = 128;

export interface ClientActivityParts {
  readonly ledger: Pick<Ledger, 'grant' | 'session' | 'sessionIds' | 'leaseExtensionMs'>;
  readonly bindings: Pick<Bindings, 'get' | 'isSettled'>;
  readonly holds: Pick<HoldTimers, 'silentMs'>;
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
    const { bindings, ledger } = this.#parts;
    const binding = bindings.get(session);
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
    const { ledger, bindings, holds } = this.#parts;
    const activity: Activity = { silent: [], idle: [] };
    let seen = 0;
    for (const session of ledger.sessionIds()) {
      const silentMs = Math.floor(holds.silentMs(session));
      if (silentMs > this.#normalSilenceMs(session)) activity.silent.push([session, silentMs]);
      const binding = bindings.get(session);
      for (const grant of (binding && this.#idle.get(binding)) ?? []) activity.idle.push(grant);
      if (++seen % sessionsPerStep === 0) yield;
    }
    return activity;
  }

  /**
   * The longest silence of a healthy client, ms. A client sends a heartbeat in each quarter of its lease, and
   * reconnects at once if it has lost its connection.
   */
  #normalSilenceMs(session: string): number {
    const { ledger, bindings } = this.#parts;
    const halfLeaseMs = ((ledger.session(session)?.leaseMsMin ?? Infinity) + ledger.leaseExtensionMs()) / 2;
    return bindings.isSettled(session) ? halfLeaseMs : Math.min(halfLeaseMs, activityLimits.disconnectedMsMin);
  }
}
