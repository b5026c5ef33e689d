import type { Plan } from './plan.ts';
import { usableLeaseSecondsMin } from './round-trips.ts';

/** The most appends that a server has in flight to one follower. */
const appendsInFlightOfServer = 8;
/** A job has up to three checkouts open simultaneously. */
const commandsOfJob = 3;
/** The users of a named feature, who have one command open each. */
const namedUsers = 4;

/**
 * The condition under which `kept` holds: the log commits a command within half of the shortest lease, even if every
 * party of the run has its commands open simultaneously.
 *
 * Heartbeats don't go through the log, so a backlog does not delay them. But a client whose request stays unanswered
 * connects again, and sends no heartbeat until its resume has gone through the log. That resume renews the lease from
 * its sending, and the client may have to resume once more immediately. So two commits have to fit into one lease.
 */
export function commitsInTime(plan: Plan, clients: number): boolean {
  // A reload may bring a shorter lease than the first license has.
  const leaseMs = usableLeaseSecondsMin(plan) * 1_000;
  return 2 * commitMsMax(plan, openCommandsMax(plan, clients)) <= leaseMs;
}

/**
 * Widens a plan's window of appends, and then its batches, until {@link commitsInTime} holds. Only the tiny limits that
 * provoke rare interleavings are ever widened: a server's own limits take all commands of a run in one batch.
 */
export function withSufficientLog(plan: Plan, clients: number): Plan {
  const { appendEntriesMax = Infinity, appendsInFlightMax = appendsInFlightOfServer } = plan.raft;
  const takesAllAtOnce = appendEntriesMax * appendsInFlightMax >= openCommandsMax(plan, clients);
  if (takesAllAtOnce || commitsInTime(plan, clients)) return plan;
  const wider: Plan['raft'] =
    appendsInFlightMax < appendsInFlightOfServer
      ? { appendsInFlightMax: 2 * appendsInFlightMax }
      : { appendEntriesMax: 2 * appendEntriesMax };
  return withSufficientLog({ ...plan, raft: { ...plan.raft, ...wider } }, clients);
}

/** How long the last of these commands waits for its commit, ms. */
function commitMsMax({ raft, latency, sync }: Plan, commands: number): number {
  const { appendEntriesMax = Infinity, appendsInFlightMax = appendsInFlightOfServer } = raft;
  const windows = Math.max(1, Math.ceil(commands / (appendEntriesMax * appendsInFlightMax)));
  // An append waits for the follower's running sync, and then for its own.
  return windows * (2 * latency.maxMs + 2 * sync.maxMs);
}

function openCommandsMax(plan: Plan, clients: number): number {
  const ofNamedUsers = plan.features.some(({ named }) => named !== undefined) ? namedUsers : 0;
  const ofOperator = 1;
  const ofProducts = clients * plan.grantsPerClient;
  return ofProducts + plan.jobs * commandsOfJob + plan.consumers + plan.travellers + ofNamedUsers + ofOperator;
}
