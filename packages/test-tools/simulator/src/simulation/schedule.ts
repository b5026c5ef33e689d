import { seededRandom } from '@lic/runtime/internal/virtual';
import type { SeededRandom } from '@lic/testkit';
import * as z from 'zod';
import { accountActions, actionKinds, faultKinds } from '../faults/fault-kinds.ts';
import { generateClockEpisodes } from './clock-episodes.ts';
import { withSufficientLog } from './log-capacity.ts';
import { generateHabits, generatePlan, type Plan, pickMs, planSchema, type RangeMs } from './plan.ts';
import { usableLeaseSecondsMin, withRegions, withUsableLeases } from './round-trips.ts';
import { withWanProfile } from './wan-profile.ts';

const scheduledSchema = z.strictObject({
  /** An event's details are generated from the seed and this id, so they don't change if other events are removed. */
  id: z.int().min(1),
  atMs: z.number().min(0),
  /** The rank of the target server, or whichever server is the leader then. */
  server: z.union([z.int().min(1).max(3), z.literal('in-control')]),
});

const faultSchema = scheduledSchema.extend({
  kind: z.enum(faultKinds),
  /** The duration of a fault that ends. */
  lastsMs: z.number().min(0),
});

const actionSchema = scheduledSchema.extend({ kind: z.enum(actionKinds) });

export type ScheduledFault = z.infer<typeof faultSchema>;

/** A scheduled action of the operator. */
export type ScheduledAction = z.infer<typeof actionSchema>;

/**
 * The complete schedule of a run. Other details, such as latencies and client requests, are generated from the seed.
 */
const scheduleSchema = z.strictObject({
  seed: z.int(),
  /** Virtual time until all faults end. */
  seconds: z.number().positive(),
  plan: planSchema,
  /** The numbers of the active clients, from 1. */
  clients: z.array(z.int().min(1)),
  faults: z.array(faultSchema),
  actions: z.array(actionSchema),
});

export type Schedule = z.infer<typeof scheduleSchema>;

/** Share of the seeds in which a machine is exchanged, the latest time for that, ms, and the number of that action. */
const exchangeShare = 0.2;
const exchangeMsMax = 8_000;
const exchangeId = 1_000_000;

/** Share of the seeds with reloads in which the default lease changes, the time between changes, and the first's id. */
const leaseChangeShare = 0.5;
const leaseChangeEvery = { minMs: 1_000, maxMs: 8_000 };
const firstLeaseChangeId = 9_000_000;

/** Share of the seeds with a directory and sign-ins, the time between their actions, and the number of the first. */
const accountsShare = 0.3;
const accountActionEvery = { minMs: 100, maxMs: 900 };
const firstAccountActionId = 2_000_000;

/**
 * Share of the seeds with faults and shared machines in which living products look crashed, the time between those
 * faults, their duration, and the number of the first.
 */
const feignedCrashShare = 0.5;
const feignedCrashEvery = { minMs: 1_000, maxMs: 4_000 };
const feignedCrashLasts = { minMs: 500, maxMs: 3_000 };
const firstFeignedCrashId = 1_000_000;

/**
 * Share of the seeds in which all clients together take about 2 s to reconnect, so that leases of 2 s are extended by a
 * few seconds.
 */
const longReturnShare = 0.3;

/** With more clients than this, and tiny batches, servers answer `BUSY` from `busyFrom` commands in flight on. */
const fewClientsMax = 6;
const busyFrom = 20;
/** The most entries of a batch that counts as tiny. */
const tinyBatchMax = 5;

/** Generates the schedule of a seed. */
export function generateSchedule(seed: number, seconds: number): Schedule {
  const random = seededRandom(seed).fork('schedule');
  const profile = generateHabits(random.fork('habits'));
  const forReturn = random.fork('return');
  const placed = withRegions(generatePlan(random.fork('plan')), random.fork('regions'));
  const plan = {
    ...withEarlyBusy(withWanProfile(placed, random.fork('timing profile')), profile.clients),
    ...(forReturn.chance(longReturnShare)
      ? { returnMsOfClient: Math.ceil(forReturn.between(600, 2_000) / profile.clients) }
      : {}),
    hasReloads: profile.actions.includes('reload'),
  };
  const { faults, faultEvery, faultLasts, actions, actionEvery } = profile;
  const forFaults = random.fork('faults');
  const forAccounts = random.fork('accounts');
  const hasAccounts = forAccounts.chance(accountsShare);
  const forActions = random.fork('deeds');
  const episodes = generateClockEpisodes(random.fork('clock episodes'), faults.length === 0 ? 0 : seconds);
  // Syncs should meet bookings.
  const jobs = hasAccounts ? Math.max(1, plan.jobs) : plan.jobs;
  return {
    seed,
    seconds,
    plan: withSufficientLog({ ...plan, jobs, features: withUsableLeases(plan, plan.features) }, profile.clients),
    clients: Array.from({ length: profile.clients }, (_, at) => at + 1),
    faults: [
      ...timesUntil(seconds, faults.length === 0 ? undefined : faultEvery, random.fork('fault times')).map(
        (atMs, at) => ({
          id: at + 1,
          atMs,
          kind: forFaults.pick(faults),
          server: generateServer(forFaults, plan.servers),
          // Some faults are very short, because a quick restart leaves the most work in flight.
          lastsMs: Math.round(forFaults.chance(0.2) ? forFaults.float() * 20 : pickMs(forFaults, faultLasts)),
        }),
      ),
      ...(plan.machines > 0 && faults.length > 0
        ? generateFeignedCrashes(random.fork('feigned crashes'), seconds)
        : []),
      ...episodes.faults,
    ].sort((a, b) => a.atMs - b.atMs),
    actions: [
      ...generateExchange(random.fork('exchange'), plan.servers, seconds),
      ...timesUntil(seconds, actions.length === 0 ? undefined : actionEvery, random.fork('deed times')).map(
        (atMs, at) => ({
          id: at + 1,
          atMs,
          kind: forActions.pick(actions),
          server: generateServer(forActions, plan.servers),
        }),
      ),
      ...(hasAccounts ? generateAccountActions(forAccounts, seconds) : []),
      ...generateLeaseChanges(random.fork('lease changes'), plan, seconds),
      ...episodes.actions,
    ].sort((a, b) => a.atMs - b.atMs),
  };
}

/** Lets some runs reach the refusals of a busy server, for which a real server needs 65 536 commands in flight. */
function withEarlyBusy(plan: Plan, clients: number): Plan {
  const { appendEntriesMax = Infinity } = plan.raft;
  if (clients <= fewClientsMax || appendEntriesMax > tinyBatchMax) return plan;
  return { ...plan, raft: { ...plan.raft, inFlightMax: busyFrom } };
}

/** The usual faults seldom disconnect a holder just while another product of its machine is short of its seats. */
function generateFeignedCrashes(random: SeededRandom, seconds: number): ScheduledFault[] {
  if (!random.chance(feignedCrashShare)) return [];
  return timesUntil(seconds, feignedCrashEvery, random.fork('times')).map((atMs, at) => ({
    id: firstFeignedCrashId + at,
    atMs,
    kind: 'feignedCrash',
    server: 'in-control',
    lastsMs: Math.round(pickMs(random, feignedCrashLasts)),
  }));
}

/** A change comes with a reload that gives all features the default lease, so the plan must allow for both. */
function generateLeaseChanges(random: SeededRandom, plan: Plan, seconds: number): ScheduledAction[] {
  const isPossible = plan.hasReloads === true && plan.settings.leaseMs >= 1_000 * usableLeaseSecondsMin(plan);
  if (!isPossible || !random.chance(leaseChangeShare)) return [];
  return timesUntil(seconds, leaseChangeEvery, random.fork('times')).map((atMs, at) => ({
    id: firstLeaseChangeId + at,
    atMs,
    kind: 'lease',
    server: random.between(1, plan.servers),
  }));
}

/** In some runs one machine is exchanged for another. */
function generateExchange(random: SeededRandom, servers: number, seconds: number): ScheduledAction[] {
  const atMs = Math.round(random.float() * exchangeMsMax);
  if (servers < 3 || !random.chance(exchangeShare) || atMs > seconds * 1_000) return [];
  return [{ id: exchangeId, atMs, kind: 'exchange', server: random.between(1, servers) }];
}

/** Policies come first, since nothing is synced without one. After them, half of the actions change members. */
function generateAccountActions(random: SeededRandom, seconds: number): ScheduledAction[] {
  return timesUntil(seconds, accountActionEvery, random.fork('times')).map((atMs, at) => ({
    id: firstAccountActionId + at,
    atMs,
    kind: at < 3 ? 'groupPolicy' : random.pick([...accountActions, 'members', 'members'] as const),
    server: 'in-control',
  }));
}

/** Reads a schedule from the text of a file. Throws an error that says what is wrong with it, at which field. */
export function parseSchedule(text: string): Schedule {
  const parsed = scheduleSchema.safeParse(JSON.parse(text));
  if (parsed.success) return parsed.data;
  throw new TypeError(`This is not a valid schedule: ${z.prettifyError(parsed.error)}`);
}

function generateServer(random: SeededRandom, servers: number): ScheduledFault['server'] {
  return random.chance(0.4) ? 'in-control' : random.between(1, servers);
}

function timesUntil(seconds: number, every: RangeMs | undefined, random: SeededRandom): number[] {
  const times: number[] = [];
  if (every === undefined) return times;
  for (let atMs = pickMs(random, every); atMs < seconds * 1_000; atMs += pickMs(random, every))
    times.push(Math.round(atMs));
  return times;
}
