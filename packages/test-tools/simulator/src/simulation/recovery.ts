import { isDeepStrictEqual } from 'node:util';
import { type Client, createClient, type Grant } from '@lic/client';
import type { GrantView } from '@lic/core';
import { ledgerLimits } from '@lic/core/internal';
import { errorMessage } from '@lic/interfaces';
import { clockRules } from '@lic/server-app/internal';
import type { MemoryNetwork, VirtualWorld } from '@lic/testkit';
import type { UsageChecks } from '../checks/usage-checks.ts';
import { Violation } from '../checks/violation.ts';
import { countedSeats, type Feature, vendorKeys } from '../cluster/cluster-license.ts';
import type { ClusterServer } from '../cluster/cluster-server.ts';
import type { Consumer } from '../workload/consumer.ts';
import { earlyRelease } from '../workload/identities.ts';
import type { Operator } from '../workload/operator.ts';
import type { Product } from '../workload/product.ts';
import type { Traveller } from '../workload/traveller.ts';

export interface RecoveryParts {
  readonly world: VirtualWorld;
  readonly network: MemoryNetwork;
  readonly servers: readonly ClusterServer[];
  readonly products: readonly Pick<Product, 'stop'>[];
  /** The permanent features of the active license. */
  readonly features: () => readonly Feature[];
  /** Whether the policy has rules at the newest entry. */
  readonly hasRules: () => boolean;
  readonly granted: (client: string, grant: Grant) => void;
  readonly operator: Operator;
  readonly travellers: readonly Traveller[];
  readonly consumers: readonly Consumer[];
  /** The borrowed grants at the newest entry. */
  readonly borrowed: () => readonly GrantView[];
  readonly newestIndex: () => number;
  readonly usage: UsageChecks;
}

/** How long each step of the recovery may take, ms. */
const recoveryMsMax = 60_000;
/** The operator resets license time if it is further ahead. A smaller jump is no step, and the clocks catch up, ms. */
const aheadMsMax = 3_600_000;
/** How often the usage record is checked, ms. */
const usagePollMs = 250;

/**
 * Requires full recovery after the last fault: a leader, all clients closed, every seat free for one client, and the
 * same state on all servers. Throws a {@link Violation} if one of them is not reached.
 */
export async function recover(parts: RecoveryParts): Promise<void> {
  const { servers, products, operator } = parts;
  const stopRepairing = operator.keepRepairing();
  await need(parts, 'a leader', () => servers.some(({ state }) => state === 'in-control'));
  await need(parts, 'checkouts open', () =>
    servers.some((server) => server.state === 'in-control' && server.server.inspect().ledger.summary().isOpen),
  );
  await need(parts, "the operator's questions answered", () => operator.isIdle);
  await settleTime(parts);
  await liftPolicy(parts);
  let closed = 0;
  for (const product of products) void product.stop().then(() => closed++);
  await need(parts, 'all clients closed', () => closed === products.length);
  let done = 0;
  for (const consumer of parts.consumers) void consumer.stop().then(() => done++);
  await need(parts, 'all consumers done', () => done === parts.consumers.length);
  await returnAll(parts);
  await audit(parts);
  await need(parts, 'all servers at one state, with a vote each', () => isOneState(parts));
  await usageWhole(parts);
  stopRepairing();
}

/** Every server has the whole usage record, whatever happened to its disk. */
async function usageWhole({ servers, world, usage }: RecoveryParts): Promise<void> {
  for (const server of servers) {
    const untilMs = world.nowMs + recoveryMsMax;
    while (!(await usage.isWhole(server))) {
      if (world.nowMs >= untilMs) return usage.tell(server);
      await world.run({ forMs: usagePollMs });
    }
  }
  await usage.check();
}

/** All borrows must be returned. One that no laptop knows of would take its seats until its end (I5). */
async function returnAll(parts: RecoveryParts): Promise<void> {
  let back = 0;
  for (const traveller of parts.travellers) void traveller.stop().then(() => back++);
  // A borrow that the license does not let them return early must expire first.
  await need(parts, 'all travellers back', () => back === parts.travellers.length, deadlinePatienceMs(parts));
  const hosts = parts.travellers.filter(({ mayHaveDropped }) => mayHaveDropped).map(({ name }) => name);
  const isOver = () => !parts.borrowed().some(({ host }) => hosts.includes(host));
  if (!isOver()) await need(parts, 'the end of dropped borrows', isOver, deadlinePatienceMs(parts));
  const [left] = parts.borrowed();
  if (left !== undefined)
    throw new Violation('I5', `${left.id} of ${left.feature} is borrowed by ${left.host}, which knows nothing of it`);
}

/**
 * A reset must bring license time back to the clocks (I7). A step that is left, or still to come, is made final, since no borrow would end
 * for ten minutes.
 */
async function settleTime(parts: RecoveryParts): Promise<void> {
  const isUnsettled = ({ server, runtime }: ClusterServer): boolean => {
    const { licenseTimeMs, timeSteps } = server.inspect().ledger.summary();
    return timeSteps.provisional !== null || runtime.now() - licenseTimeMs > clockRules.stepMsMin;
  };
  const needsAccept = (): boolean => parts.servers.some((server) => server.isUp && isUnsettled(server));
  let isSettled = false;
  void parts.operator
    .settleTime(() => aheadMs(parts) > aheadMsMax, needsAccept)
    .then(() => {
      isSettled = true;
    });
  await need(parts, 'license time at the clocks', () => isSettled);
}

async function liftPolicy(parts: RecoveryParts): Promise<void> {
  let isLifted = false;
  void parts.operator.liftPolicy(parts.hasRules).then(() => {
    isLifted = true;
  });
  await need(parts, 'a policy without rules', () => isLifted);
}

/**
 * One client must get every seat. A request of the operator whose connection broke may take effect at any later time.
 * If such a request changes the policy or the license during the audit, the audit starts again.
 */
async function audit(parts: RecoveryParts): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    if (parts.hasRules()) await liftPolicy(parts);
    const host = attempt === 1 ? 'auditor' : `auditor.${attempt}`;
    const client = createClient({
      servers: parts.servers.map(({ address }) => address),
      transports: [parts.network.transport(host)],
      vendorKey: vendorKeys,
      identity: { user: 'auditor', host },
      runtime: parts.world.runtime(host),
    });
    const isComplete = await takeEverything(parts, client, host);
    let isClosed = false;
    void client.close().then(() => {
      isClosed = true;
    });
    await need(parts, 'the auditor closed', () => isClosed);
    if (isComplete) return;
  }
}

/**
 * How long a step may take that waits for a deadline in license time. Wrong clocks may have moved license time ahead.
 * It then stands still until the clocks have caught up.
 */
function deadlinePatienceMs(parts: RecoveryParts): number {
  return recoveryMsMax + aheadMs(parts);
}

/** How far license time is ahead of a server's clock at most. */
function aheadMs({ servers }: RecoveryParts): number {
  const differencesMs = servers
    .filter(({ isUp }) => isUp)
    .map(({ server, runtime }) => server.inspect().ledger.summary().licenseTimeMs - runtime.now());
  return Math.max(0, ...differencesMs);
}

/** Returns false if the policy or the license has changed meanwhile. */
async function takeEverything(parts: RecoveryParts, client: Client, host: string): Promise<boolean> {
  // License time is days ahead if the leader has yet to undo a provisional step.
  const patienceMs = Math.min(deadlinePatienceMs(parts), ledgerLimits.waitMsMax);
  // Suites, tokens and higher versions come first, because they would also serve the other checkouts.
  const covers = ({ suite, tokens }: Feature): boolean => (suite ?? tokens) !== undefined;
  const features = parts.features().toReversed();
  const isOutdated = (): boolean => parts.hasRules() || !isDeepStrictEqual(features, parts.features().toReversed());
  for (const feature of [...features.filter(covers), ...features.filter((one) => !covers(one))]) {
    const { name, version, overdraft = 0 } = feature;
    const count = countedSeats(feature) + overdraft;
    let outcome: 'granted' | Error | undefined;
    client.checkout(name, { version, count, wait: patienceMs, releasedAt: earlyRelease }).then(
      (grant) => {
        parts.granted(host, grant);
        outcome = 'granted';
      },
      (error: unknown) => {
        outcome = error instanceof Error ? error : new Error(String(error));
      },
    );
    await need(
      parts,
      `every seat of ${name} ${version} granted to one client`,
      () => outcome !== undefined || isOutdated(),
      patienceMs,
    );
    if (isOutdated()) return false;
    if (outcome !== 'granted')
      throw new Violation('progress', `the auditor could not have all seats of ${name}: ${errorMessage(outcome)}`);
  }
  return true;
}

/** Whether all servers vote, have applied the newest entry, and have the same state. */
export function isOneState({ servers, newestIndex }: Pick<RecoveryParts, 'servers' | 'newestIndex'>): boolean {
  // The newest entry may be internal to consensus.
  const places = new Set<string>();
  for (const server of servers) {
    if (!server.isUp) return false;
    const { ledger, consensus, state } = server.server.inspect();
    if ((state !== 'standby' && state !== 'in-control') || consensus === null || consensus.trouble !== null)
      return false;
    const voters = consensus.members.filter(({ voter }) => voter);
    if (voters.length < servers.length || consensus.isChangingMembers) return false;
    if (consensus.appliedIndex < newestIndex()) return false;
    places.add(`${consensus.appliedIndex} ${ledger.hash()}`);
  }
  return places.size === 1;
}

async function need(
  { world, servers }: RecoveryParts,
  what: string,
  holds: () => boolean,
  patienceMs = recoveryMsMax,
): Promise<void> {
  if (await world.run({ forMs: patienceMs, until: holds })) return;
  const states = servers.map((server) => {
    const { state, appliedIndex, trouble } = server.isUp
      ? { state: server.state, ...server.server.inspect().consensus }
      : { state: 'down' };
    return `${server.name} is ${state} at ${appliedIndex ?? '-'}${trouble ? ` (${trouble})` : ''}`;
  });
  throw new Violation('progress', `waited ${patienceMs} ms in vain for ${what}: ${states.join(', ')}`);
}
