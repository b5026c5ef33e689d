import { type QueueOptions, seatRequestOf } from '@lic/common/src/command-line/seat-options.ts';
import { plain } from '@lic/common/src/output/print.ts';
import { type ConnectOptions, clientOptions, type Purpose } from '@lic/common/src/remote/server-list.ts';
import { id128Schema } from '@lic/protocol/internal';
import { runtime } from '@lic/runtime';
import { runCodes } from '../run/exit-codes.ts';
import type { ProgramEnd } from '../run/program.ts';
import { type ProxyProcess, runAsProxy } from '../run/proxy-process.ts';
import { rebookingMark } from '../run/rebooking.ts';
import { say, sayInBackground } from '../run/say.ts';
import { SeatSupervisor } from '../run/seat-supervisor.ts';
import { bookingSource, newBookingKey } from '../seats/booking-source.ts';
import { isHeld } from '../seats/held-seats.ts';
import { queueReporter, sayRefused, seatVariables } from './run.ts';

/** Options of `lic book`. */
export interface BookOptions extends ConnectOptions, Purpose, Omit<QueueOptions, 'countMin' | 'shareKey' | 'label'> {
  readonly feature: readonly string[];
}

/**
 * `lic book --feature F -- CMD…`: runs a job once its seats are booked. The exit code is the job's, or one of {@link
 * runCodes}.
 */
export function book(command: readonly string[], options: BookOptions): Promise<number> {
  return runAsProxy((proxy) => runBooked(command, options, proxy));
}

async function runBooked(command: readonly string[], options: BookOptions, proxy: ProxyProcess): Promise<ProgramEnd> {
  const { wait = 0, ...seatOptions } = options;
  const wanted = { ...seatRequestOf(options.feature, seatOptions), waitMs: wait * 1_000 };
  // Nested commands book under one key, since a job can show only one.
  const key = id128Schema.safeParse(process.env['LIC_BOOKING']).data ?? newBookingKey();
  await using source = bookingSource(await clientOptions(options), { key });
  const onQueued = queueReporter(wanted);
  const seats = await proxy.request((signal) => source.take(wanted, { signal, onQueued }));
  if (!isHeld(seats)) {
    sayRefused(seats);
    return { code: runCodes.noSeat, signal: null };
  }
  proxy.ended.throwIfAborted();
  const { program, control } = await proxy.start(command, {
    ...process.env,
    ...seatVariables(seats),
    LIC_BOOKING: key,
  });
  sayInBackground();
  const warn = (text: string): void => say(plain(text));
  const lost = (text: string): void => warn(`${text}; the job continues without the booking`);
  const mark = rebookingMark(key, process.pid);
  // The job is never paused for its booking: its programs hold their own seats, which the booking might be waiting for.
  const parts = { runtime, source, wanted, queuesJointly: true, mark, warn, note: () => {}, lost };
  const supervisor = new SeatSupervisor(parts, seats);
  control.attach(supervisor);
  const end = await program.ended;
  await supervisor.giveBack();
  return end;
}
