import assert from 'node:assert/strict';
import { sharedMs } from '@lic/support/process-usage';
import { serverNames } from '@lic/support/triad-under-test';
import { until } from '@lic/support/waiting';
import { checkRun } from '../checker/checker.ts';
import { gatherEvidence } from '../checker/evidence.ts';
import type { Note } from '../clients/note.ts';
import { labWorkload } from '../clients/workload.ts';
import { inLab, type Lab, type LabParts } from '../lab.ts';
import { recover } from '../recovery.ts';
import type { Cell } from './cells.ts';

const clients = 12;
const keeps = ['compare', 'compare'];
const kept = { name: 'compare', version: '12.0', count: clients * keeps.length };
/** Fewer seats than clients, so that the clients compete for them. */
const shared = { name: 'merge', version: '12.0', count: 4 };
const parts: LabParts = {
  seed: 1,
  names: ['desk-1'],
  licensed: [kept, shared],
  features: [shared],
  clients,
  // The clients' timeout and the lease are longer than any outage here.
  workload: { ...labWorkload, atOnce: 1, thinkMsMax: 200, holdMsMax: 10, longHoldShare: 0, timeoutMs: 120_000, keeps },
  writes: 'notes',
  settings: { failback: 'sticky', lease: '5m', logLevel: 'info' },
};

/** The figures of a cell that has passed. */
export interface Outcome {
  /** Checkouts of the shared seats. */
  readonly operations: number;
  /** From `kill -9` of the leader until every session had resumed at another server. */
  readonly failoverMs: number;
  /** From the start after the power cut until every session had resumed. */
  readonly restartMs: number;
  /** The one state hash of all servers. */
  readonly stateHash: string;
}

/**
 * Kills the leader, and then all servers simultaneously, while clients hold seats and work. Throws if a guarantee is
 * broken.
 */
export function play({ engine, scheme }: Cell): Promise<Outcome> {
  return inLab({ ...parts, engine, scheme }, async (lab) => {
    const { triad, etcd } = lab;
    await timeUntil(lab, 'all kept seats are granted', kept.count, grantOf(kept.name), 0);
    const inControl = await triad.healthyLeader();
    const failoverMs = await resumeAfter(lab, () => triad.killServer(inControl));
    triad.startServer(inControl);
    await triad.healthyLeader();

    const members = etcd?.members ?? [];
    await Promise.all([triad.cutPower(), ...members.map((member) => member.kill())]);
    const restartMs = await resumeAfter(lab, () => {
      for (const member of members) member.start();
      for (const name of serverNames) triad.startServer(name);
    });

    const status = await recover(lab, []);
    const evidence = await gatherEvidence(lab, status);
    const { violation, grants } = checkRun(evidence);
    if (violation !== undefined) throw violation;
    const operations = evidence.notes.filter(grantOf(shared.name)).length;
    assert.equal(grants, kept.count + operations, 'the log has grants that no client received');
    assert.ok(!status.pools.some(({ inUse }) => inUse > 0), 'seats are in use without a grant');
    return { operations, failoverMs, restartMs, stateHash: status.stateHash ?? '' };
  });
}

/** Returns the time from `action` until every kept grant has resumed. Then waits until operations go on. */
async function resumeAfter(lab: Lab, action: () => void): Promise<number> {
  const resumed = (note: Note) => note.kind === 'resumed' && note.grant;
  const resuming = timeUntil(lab, 'every grant has resumed', kept.count, resumed);
  action();
  const tookMs = await resuming;
  await timeUntil(lab, 'operations go on', clients, grantOf(shared.name));
  return tookMs;
}

const grantOf = (feature: string) => (note: Note) =>
  note.kind === 'return' && note.call.feature === feature && note.outcome.kind === 'granted' && note.outcome.grant;

/**
 * Waits until the notes since `fromMs` name `count` different grants. An unexpected outcome ends the wait, and the
 * checker reports it.
 */
function timeUntil(
  { clientHosts }: Lab,
  what: string,
  count: number,
  grantIn: (note: Note) => string | false,
  fromMs = sharedMs(),
) {
  return until(what, async () => {
    const grants = new Set<string>();
    for (const note of clientHosts.notes()) {
      const grant = note.atMs >= fromMs && grantIn(note);
      if (grant !== false) grants.add(grant);
      if (grants.size === count || note.kind === 'unexpected') return Math.round(note.atMs - fromMs);
    }
    return undefined;
  });
}
