import { type QueueOptions, seatRequestOf } from '@lic/common/src/command-line/seat-options.ts';
import { denialLines, withWaitHint } from '@lic/common/src/output/denial.ts';
import { plain, print, printError, printInBackground, style } from '@lic/common/src/output/print.ts';
import { untilInterrupted } from '@lic/common/src/system/interrupted.ts';
import { LicError } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { plural } from '@lic/runtime/internal/text';
import {
  type GrantFacts,
  grantedLine,
  type HeldSeats,
  isHeld,
  type QueuePlace,
  type Refusal,
  type SeatEvent,
} from '../seats/held-seats.ts';
import { type SeatSourceOptions, seatSource } from '../seats/seat-source.ts';
import { announcedSwitches, switchingText } from '../seats/server-switch.ts';

/** Options of `lic checkout`. */
export interface CheckoutCliOptions extends SeatSourceOptions, QueueOptions {
  readonly json?: boolean;
}

const abandoned = new LicError('INTERRUPTED', 'Interrupted before a seat was granted.');

/**
 * `lic checkout FEATURE…`: holds seats until interrupted. Several features are granted together or not at all. Exits
 * with 1 if the checkout is denied, or if a grant ends without being checked in.
 */
export async function checkout(features: readonly string[], options: CheckoutCliOptions): Promise<number> {
  const wanted = seatRequestOf(features, options);
  using interrupted = untilInterrupted();
  await using source = seatSource(options, printError);
  const onQueued = (place: QueuePlace): void => showQueued(place, options);
  const outcome = await source
    .take(wanted, { signal: interrupted.signal, onQueued })
    .catch((error: unknown): Refusal => {
      if (!interrupted.signal.aborted) throw error;
      return { granted: false, code: abandoned.code, message: abandoned.message };
    });
  if (!isHeld(outcome)) {
    showRefused(outcome, features, options);
    return 1;
  }
  printInBackground();
  showGranted(outcome.grants, options);
  const code = await Promise.race([untilEnded(outcome, options), interrupted.first.then(() => 0)]);
  // Gives back the other grants when one has ended.
  await outcome.giveBack();
  return code;
}

function showGranted(grants: readonly GrantFacts[], options: CheckoutCliOptions): void {
  if (options.json === true) {
    print(JSON.stringify(grantedLine(grants)));
    return;
  }
  for (const { id, feature, version, count, leaseMs } of grants) {
    const fewer = count < options.count ? ` (${options.count} were requested)` : '';
    print(
      `${style('green', 'Granted')} ${plural(count, 'seat')} of ${feature} ${version}${fewer}: grant ${id}, lease ${leaseMs / 1_000} s.`,
    );
  }
  print(`Ctrl-C gives ${grants.length === 1 && grants[0]?.count === 1 ? 'it' : 'them'} back.`);
}

/** On standard error, since scripts expect the result in the first line. */
function showQueued({ position, opensInMs, isAtLimit }: QueuePlace, options: CheckoutCliOptions): void {
  if (options.json === true) printError(JSON.stringify({ event: 'queued', position, opensInMs, isAtLimit }));
  else if (isAtLimit === true) printError("Waiting until the policy's limit allows the checkout …");
  else if (opensInMs === undefined) printError(`Waiting in the queue at position ${position} …`);
  else printError(`Waiting: checkouts open in about ${Math.ceil(opensInMs / 1_000)} s …`);
}

/** Prints each event. Resolves to 1 when a grant ends without being checked in. */
function untilEnded(seats: HeldSeats, options: CheckoutCliOptions): Promise<number> {
  return new Promise((resolve) => {
    const isAnnounced = announcedSwitches(runtime);
    seats.listen((event) => {
      const feature = seats.grants.find(({ id }) => id === event.grant)?.feature;
      if (options.json === true) print(JSON.stringify(event));
      else if (!isAnnounced(event)) {
        const time = new Date(runtime.now()).toISOString().slice(11, 19);
        print(`${style('dim', time)} ${feature === undefined ? '' : `${feature}: `}${eventText(event)}`);
      }
      if (event.event === 'ended' && event.code !== 'checkedIn') resolve(1);
    });
  });
}

function eventText(event: SeatEvent): string {
  switch (event.event) {
    case 'reconnecting':
      return 'the connection was lost; reconnecting (the seats are still held)';
    case 'resumed':
      return 'resumed with the same seats on a new connection';
    case 'moving':
      return plain(switchingText(event));
    case 'lost':
      return 'LOST: the lease expired with no response from a server; still retrying';
    case 'ended':
      if (event.code === 'checkedIn') return 'given back';
      return `ENDED: ${event.code}${event.note === undefined ? '' : ` (${plain(event.note)})`}`;
  }
}

/** Prints why nothing was granted, with the facts of a denial. */
function showRefused(refusal: Refusal, features: readonly string[], options: CheckoutCliOptions): void {
  if (options.json === true) {
    print(JSON.stringify(refusal));
    return;
  }
  // A checkout of several features can't wait in the queue.
  const { message, hint } = features.length === 1 ? withWaitHint(refusal.message) : { ...refusal, hint: undefined };
  const word = refusal.feature === undefined ? 'Not granted' : 'Denied';
  printError(`${style('red', word, process.stderr)} ${refusal.code}: ${plain(message)}`);
  for (const line of denialLines(refusal, runtime.now())) printError(`  ${line}`);
  if (hint !== undefined) printError(`  ${plain(hint)}`);
}
