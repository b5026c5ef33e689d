import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { fromChild } from '@lic/support/children';
import { spread } from '@lic/support/quantiles';
import { labProgram } from '@lic/support/repository';
import type { TriadUnderTest } from '@lic/support/triad-under-test';
import { sleep, until } from '@lic/support/waiting';
import { startTriad } from '../build.ts';
import type { ContenderClient } from '../contenders/contender.ts';
import { triadClient, triadContender } from '../contenders/triad.ts';
import { countElections } from '../failover/elections.ts';
import type { Report } from '../report/report.ts';
import { fixedRate } from '../throughput/loads.ts';
import type { FloodKind } from './kinds.ts';

const script = labProgram('bench', 'flood-process');
const goodClients = 16;
/** Seats that are held throughout. A status report lists each of them. */
const heldSeats = 800;
/**
 * The total rate of the regular clients. It leaves CPU time for the flood, which in reality has its own machine.
 */
const commandsPerSecond = 500;
/** The duration of each round, with and without the flood. */
const seconds = 3;
/**
 * The beginning of a flood is measured separately: its process then fills the kernel's buffers, on the CPUs that the
 * servers use.
 */
const beginningSeconds = 0.5;
/** Unmeasured rounds, in which the code is compiled. */
const warmUpRounds = 1;

/** The p99 latency of a command. Infinite if a client was not served at all. */
async function p99(clients: readonly ContenderClient[], forSeconds = seconds): Promise<number> {
  try {
    return (await fixedRate(clients, forSeconds, commandsPerSecond)).p99Ms;
  } catch {
    return Number.POSITIVE_INFINITY;
  }
}

/** Starts a process that floods a triad, and resolves once all floods have begun. */
export async function startFloods(triad: TriadUnderTest, kinds: readonly FloodKind[]) {
  const args = [script];
  for (const kind of kinds) args.push(new URL(await addressToFlood(triad, kind)).port, kind.name);
  const flooder = spawn(process.execPath, args, { stdio: ['pipe', 'pipe', 'inherit'] });
  const lines = createInterface({ input: flooder.stdout })[Symbol.asyncIterator]();
  if ((await fromChild(flooder, 'the start', lines.next())).value !== 'begun')
    throw new Error('the flood has ended before it began');
  return {
    /** Resolves to the number of messages that were sent. */
    async stop(): Promise<number> {
      flooder.stdin.end();
      return Number((await fromChild(flooder, 'the count', lines.next())).value);
    },
  };
}

/** The p99 latency at the beginning of a flood and during it, and the number of flood messages. */
async function p99Beside(triad: TriadUnderTest, kind: FloodKind, clients: readonly ContenderClient[]) {
  const flood = await startFloods(triad, [kind]);
  // Ends the flood on time, however long the regular clients still wait.
  const messages = sleep((beginningSeconds + seconds) * 1_000).then(() => flood.stop());
  const beginningMs = await p99(clients, beginningSeconds);
  const p99Ms = await p99(clients);
  return { beginningMs, p99Ms, messages: await messages };
}

/**
 * Waits until there is a leader, and returns the address to flood. A server that the flood has crashed is not
 * restarted.
 */
function addressToFlood(triad: TriadUnderTest, { isWs, isRelayed }: FloodKind): Promise<string> {
  return until('a server in control', async () => {
    const { inControl } = await triad.status();
    return inControl === null
      ? undefined
      : triad.addresses(isWs ? 'ws' : 'tcp', isRelayed ? (inControl % 3) + 1 : inControl)[0];
  });
}

/**
 * Measures regular clients alternately with and without a flood of the leader. Each flood gets a fresh
 * triad, since the triad may not survive it.
 */
async function measureFlood(kind: FloodKind, rounds: number, report: Report): Promise<void> {
  await using triad = await startTriad();
  await triad.healthyLeader();
  await using holder = triadClient(triad, 'holder');
  await Promise.all(Array.from({ length: heldSeats }, () => holder.checkout('compare')));
  const contender = triadContender(triad, 'tcp');
  const clients = await Promise.all(Array.from({ length: goodClients }, () => contender.connect()));
  const before = await countElections(triad);
  const without: number[] = [];
  const beginnings: number[] = [];
  const beside: number[] = [];
  const sent: number[] = [];
  for (let round = 0; round < warmUpRounds + rounds; round++) {
    // The previous round may have caused a failover.
    await addressToFlood(triad, kind);
    const quiet = await p99(clients);
    const flooded = await p99Beside(triad, kind, clients);
    if (round < warmUpRounds) continue;
    without.push(quiet);
    beginnings.push(flooded.beginningMs);
    beside.push(flooded.p99Ms);
    sent.push(flooded.messages / (beginningSeconds + seconds));
  }
  const load = { clients: goodClients };
  report.add({ of: 'triad', what: `messages of a flood of ${kind.name}`, unit: '/s', ...spread(sent) });
  report.add({ of: 'triad', what: `p99 beside a flood of ${kind.name}`, unit: 'ms', ...load, ...spread(beside) });
  report.add({
    of: 'triad',
    what: `p99 as a flood of ${kind.name} begins`,
    unit: 'ms',
    ...load,
    ...spread(beginnings),
  });
  const ratios = beside.map((ms, round) => ms / (without[round] ?? Number.NaN));
  report.compare({ what: `p99 beside a flood of ${kind.name} ÷ without`, ...load }, spread(ratios), { atMost: 2 });
  const moves = (await countElections(triad)) - before;
  report.compare({ what: `a flood of ${kind.name} moved control`, unit: 'times' }, spread([moves]), { atMost: 0 });
  await Promise.all(clients.map((client) => client.close()));
}

/** Measures the effect of each kind of flood on regular clients. */
export async function measureFloods(kinds: readonly FloodKind[], rounds: number, report: Report): Promise<void> {
  for (const kind of kinds) await measureFlood(kind, rounds, report);
}
