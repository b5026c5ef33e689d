import { plain, print, printError } from '@lic/common/src/output/print.ts';
import { printUnconfirmed } from '@lic/common/src/output/unconfirmed.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import {
  type HostingTime,
  requestClosing,
  requestErasure,
  requestRecovery,
  requestReopening,
  requestTime,
} from '@lic/hosting/internal';
import { runtime } from '@lic/runtime';
import { plural } from '@lic/runtime/internal/text';
import { labelSchema } from '@lic/vendor/internal/hosting';
import { mailboxesAt } from './places.ts';

export interface StorageOptions {
  readonly data: string;
  readonly json?: boolean;
}

interface ConfirmedOptions extends StorageOptions {
  readonly yes?: boolean;
}

interface TimeOptions extends ConfirmedOptions {
  readonly customer?: string;
}

const timeVerbs = { show: 'time', accept: 'timeAccept', reset: 'timeReset' } as const;

const recoveryConsequences = [
  "The customer's connections will be closed, and the customer's log will be truncated where the damage begins.",
  'Everything recorded after the damaged part of the log will be lost: checkouts, borrowed seats, consumed units, and new personal keys. Changes to the policy and to administrators, and removals of personal keys, will be repeated. A copy of the damaged log is kept.',
  "New checkouts of each feature will wait until the feature's longest reclaim timeout has passed, because clients may still be using seats that are missing from the log.",
];
const erasureConsequences = [
  "The customer's log, stored documents and usage records will be permanently deleted.",
  "The data can be erased only if the office service reports that the license is no longer active, or that the seats have moved to the customer's own servers. If the service has no record of the customer's seat pool, run `lic hosting close` first.",
  'If the customer renews later, the policy, borrowed seats and consumed units will not be restored. Existing backups will still contain the erased data.',
];
const closingConsequences = [
  "All connections to the pool will be closed, and the pool's users and administrators will be denied access. You can close a pool only if the office service has no record of its sale.",
  'Clients will lose their seats when their leases expire. Borrowed seats will remain valid until they expire.',
  "The pool's data will be kept, and you can reopen the pool with `lic hosting reopen`.",
];
const resetConsequences = [
  'Each affected server will restart, and its clients will resume their sessions.',
  'License time will be set back on each server where it is ahead of the system clock, so features that expired by mistake become valid again.',
  'Borrows that the wrong time ended early will count again. Checkouts that have ended stay ended, and used units are not given back.',
  'The reset is recorded as an incident in the usage record of each affected customer.',
];

/** `lic hosting recover LABEL`: lets a customer continue with the readable part of its log. */
export async function recover(label: string, options: ConfirmedOptions): Promise<number> {
  checkLabel(label);
  if (options.yes !== true) return printUnconfirmed(recoveryConsequences, options);
  await using mailboxes = await mailboxesAt(options.data);
  const salvage = await requestRecovery(mailboxes, label, runtime);
  if (options.json === true) {
    print(JSON.stringify({ ok: true, label, ...salvage }));
    return 0;
  }
  const { damage, lastIndex, keptAt, lines = [] } = salvage;
  print(plain(damage ?? 'The log is not damaged.'));
  print(
    lastIndex === 0
      ? "The customer's server will start with an empty log."
      : `Log entries up to and including ${lastIndex} were preserved.`,
  );
  for (const line of lines) print(plain(line));
  if (keptAt !== null) print(`The damaged log was saved as ${plain(keptAt)}.`);
  print(`${label} is being served again. New checkouts resume after the longest reclaim timeout.`);
  return 0;
}

/** `lic hosting erase LABEL`: removes the data of a customer whose sale has ended. */
export async function erase(label: string, options: ConfirmedOptions): Promise<number> {
  checkLabel(label);
  if (options.yes !== true) return printUnconfirmed(erasureConsequences, options);
  await using mailboxes = await mailboxesAt(options.data);
  await requestErasure(mailboxes, label, runtime);
  if (options.json === true) print(JSON.stringify({ ok: true, label }));
  else
    print(`Erased the log, stored documents and usage records of ${label}. Existing backups still contain this data.`);
  return 0;
}

/** `lic hosting close LABEL`: stops serving a pool that the office does not know. */
export async function close(label: string, options: ConfirmedOptions): Promise<number> {
  checkLabel(label);
  if (options.yes !== true) return printUnconfirmed(closingConsequences, options);
  await using mailboxes = await mailboxesAt(options.data);
  await requestClosing(mailboxes, label, runtime);
  if (options.json === true) print(JSON.stringify({ ok: true, label }));
  else print(`Closed ${label}. Its clients will lose their seats when their leases expire.`);
  return 0;
}

/** `lic hosting reopen LABEL`: takes a closing back. */
export async function reopen(label: string, options: StorageOptions): Promise<number> {
  checkLabel(label);
  await using mailboxes = await mailboxesAt(options.data);
  await requestReopening(mailboxes, label, runtime);
  if (options.json === true) print(JSON.stringify({ ok: true, label }));
  else print(`Reopened ${label}. The pool can now grant seats, provided that its license is valid.`);
  return 0;
}

/** `lic hosting time [accept|reset]`. Exits with 1 if a customer's time could not be set back. */
export async function time(action: 'accept' | 'reset' | undefined, options: TimeOptions): Promise<number> {
  const label = options.customer;
  if (label !== undefined) checkLabel(label);
  if (action === 'reset' && options.yes !== true) return printUnconfirmed(resetConsequences, options);
  await using mailboxes = await mailboxesAt(options.data);
  const result = await requestTime(mailboxes, { verb: timeVerbs[action ?? 'show'], label }, runtime);
  const ok = result.failed.length === 0;
  if (options.json === true) print(JSON.stringify({ ok, ...result }));
  else {
    if (result.processes > 1) print(`Corrected the license time of ${result.processes} hosting processes.`);
    if (action === 'reset') print(`Reset the license time of ${plural(result.corrected.length, 'customer')}.`);
    printTime(result);
  }
  if (result.silentProcesses > 0) {
    const advice = 'Restart any hosting process that is still running but has lost its database connection.';
    printError(`Processes that stopped recently or are not responding: ${result.silentProcesses}. ${advice}`);
  }
  for (const failure of result.failed) printError(plain(`${failure.label} was not corrected: ${failure.reason}`));
  return ok ? 0 : 1;
}

function checkLabel(label: string): void {
  if (labelSchema.safeParse(label).success) return;
  const where =
    'You can find the label in the log of the hosting process, or by running `lic customers NAME` or `lic hosting unknown`.';
  throw usageError(
    `${plain(label)} is not a valid customer label. A label has 20 lowercase letters and digits. ${where}`,
  );
}

function printTime({ licenseTime, clock, pendingLeapMs, customerTime }: HostingTime): void {
  const minutesAhead = (later: string, earlier: string): number =>
    Math.trunc((Date.parse(later) - Date.parse(earlier)) / 60_000);
  print(
    `License time is ${licenseTime} (used to check expiry dates). The system clock of the hosting machine shows ${clock}.`,
  );
  if (pendingLeapMs !== null)
    print(
      `The system clock is ${minutesAhead(clock, licenseTime)} min ahead of license time. If the clock is correct, run \`lic hosting time accept\`.`,
    );
  if (minutesAhead(licenseTime, clock) > 0)
    print(
      `The system clock is ${minutesAhead(licenseTime, clock)} min behind license time. If the clock is correct, run \`lic hosting time reset\`.`,
    );
  if (customerTime === undefined) return;
  print(`The customer's license time is ${customerTime}.`);
  const aheadMinutes = minutesAhead(customerTime, licenseTime);
  if (aheadMinutes > 0)
    print(
      `The customer's license time is ${aheadMinutes} min ahead of the hosting process's. To set it back, run \`lic hosting time reset --customer LABEL\`.`,
    );
}
