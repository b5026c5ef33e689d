import { type QueueOptions, type SeatRequest, seatRequestOf } from '@lic/common/src/command-line/seat-options.ts';
import { denialLines } from '@lic/common/src/output/denial.ts';
import { plain } from '@lic/common/src/output/print.ts';
import { runtime } from '@lic/runtime';
import { runCodes } from '../run/exit-codes.ts';
import { type Guard, type GuardedJob, startGuard } from '../run/guard.ts';
import { processTable } from '../run/process-table.ts';
import type { ProgramEnd } from '../run/program.ts';
import { type Job, type ProxyProcess, runAsProxy } from '../run/proxy-process.ts';
import { say, sayInBackground } from '../run/say.ts';
import { SeatSupervisor } from '../run/seat-supervisor.ts';
import { stopJob } from '../run/stop-job.ts';
import { stopOnWindows } from '../run/stop-program.ts';
import { type HeldSeats, isHeld, type QueuePlace, type Refusal } from '../seats/held-seats.ts';
import { jobRuntime } from '../seats/job-runtime.ts';
import { type SeatSource, type SeatSourceOptions, seatSource } from '../seats/seat-source.ts';

/** Options of `lic run`. */
export interface RunOptions extends SeatSourceOptions, QueueOptions {
  readonly feature: readonly string[];
  readonly onLost: 'warn' | 'stop' | 'kill';
  /** Seconds. */
  readonly grace: number;
  /** Seconds. */
  readonly offline?: number;
  readonly verbose?: boolean;
}

/**
 * `lic run --feature F -- CMD…`: runs a program under a seat. The exit code is the program's, or one of {@link
 * runCodes}.
 */
export function run(command: readonly string[], options: RunOptions): Promise<number> {
  return runAsProxy((proxy) => runUnderSeat(command, options, proxy));
}

async function runUnderSeat(command: readonly string[], options: RunOptions, proxy: ProxyProcess): Promise<ProgramEnd> {
  const wanted = seatRequestOf(options.feature, options);
  await using source = seatSource(options, say, jobRuntime);
  const onQueued = queueReporter(wanted);
  const seats = await proxy.request((signal) => source.take(wanted, { signal, onQueued }));
  if (!isHeld(seats)) {
    sayRefused(seats);
    return ended(runCodes.noSeat);
  }
  sayInBackground();
  const guard = guardFor([seats], options);
  let job: Job;
  try {
    proxy.ended.throwIfAborted();
    job = await proxy.start(command, { ...process.env, ...seatVariables(seats) });
  } catch (error) {
    guard?.release();
    await seats.giveBack();
    throw error;
  }
  // Awaited here, since the source is closed at the end of this function.
  return await supervise(job, guard, { seats, source, wanted, options });
}

function guardFor(held: readonly HeldSeats[], { onLost, grace }: RunOptions): Guard | undefined {
  if (onLost === 'warn') return undefined;
  const connections = held.flatMap(({ connection }) => connection ?? []);
  return startGuard({ killAfterSeconds: onLost === 'kill' ? grace : undefined, connections });
}

/** Holds the seats until the program has exited. If they are permanently lost, it stops the whole job first. */
async function supervise(
  { program, control }: Job,
  firstGuard: Guard | undefined,
  parts: {
    readonly seats: HeldSeats;
    readonly source: SeatSource;
    readonly wanted: SeatRequest;
    readonly options: RunOptions;
  },
): Promise<ProgramEnd> {
  const { onLost, grace, offline, verbose } = parts.options;
  const warn = (text: string): void => say(plain(text));
  let guard = firstGuard;
  let job = guard?.watch(program.pid);
  let stopped: Promise<unknown> | undefined;
  const stop = ({ program: identified, record }: GuardedJob): Promise<unknown> => {
    const how = { runtime, kills: onLost === 'kill', graceMs: grace * 1_000 };
    if (process.platform === 'win32') return Promise.race([program.ended, stopOnWindows(program, how)]);
    return stopJob([identified], { ...how, table: processTable, record, warn });
  };
  const supervisor = new SeatSupervisor(
    {
      ...parts,
      runtime,
      ...(offline === undefined ? {} : { offlineMs: offline * 1_000 }),
      stopsProgram: job !== undefined,
      job: onLost === 'warn' || process.platform === 'win32' ? undefined : control,
      drawsFrom: process.env['LIC_BOOKING'],
      regainedFromAgent(held) {
        // A watchdog can't be handed the new connection to the agent.
        const replaced = guard;
        guard = guardFor(held, parts.options);
        job = guard?.watch(program.pid);
        replaced?.release();
      },
      warn,
      note: (text) => verbose === true && say(plain(text)),
      lost(text) {
        say(`${plain(text)}; ${onLost === 'warn' ? 'the program continues without a seat' : 'stopping the program'}`);
        if (job !== undefined) stopped = stop(job);
      },
    },
    parts.seats,
  );
  control.attach(supervisor);
  const end = await program.ended;
  if (stopped !== undefined) await stopped;
  guard?.release();
  await supervisor.giveBack();
  return stopped === undefined ? end : ended(runCodes.noSeat);
}

/** The environment variables that tell the program what was granted. */
export const seatVariables = ({ grants }: HeldSeats): NodeJS.ProcessEnv => ({
  LIC_SEATS: String(grants[0]?.count),
  LIC_FEATURE_SEATS: grants.map(({ feature, count }) => `${feature}:${count}`).join(','),
});

const ended = (code: number): ProgramEnd => ({ code, signal: null });

/** Says once that the command waits. */
export function queueReporter({ features }: SeatRequest): (place: QueuePlace) => void {
  let isReported = false;
  return (place) => {
    if (!isReported) say(`waiting for a seat of ${features.join(', ')}, ${waitText(place)}`);
    isReported = true;
  };
}

function waitText({ position, opensInMs, isAtLimit }: QueuePlace): string {
  if (opensInMs !== undefined) return `until checkouts open in about ${Math.ceil(opensInMs / 1_000)} s`;
  return isAtLimit === true ? "until the policy's limit allows it" : `at position ${position} in the queue`;
}

/** Says why no seat was granted. */
export function sayRefused({ code, message, ...facts }: Refusal): void {
  say(`no seat: ${plain(message)} (${code})`);
  for (const line of denialLines(facts, runtime.now())) say(`  ${line}`);
}
