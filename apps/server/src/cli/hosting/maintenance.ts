import { labelSchema } from '@lic/core/internal';
import { backUpDirectory, type HostingTime, requestRecovery, requestTime } from '@lic/hosting';
import { runtime } from '@lic/runtime';
import { plain, print, printError } from '../../output/print.ts';
import { usageError } from '../../system/usage-error.ts';

interface DirectoryOptions {
  readonly data: string;
  readonly json?: boolean;
}

interface RecoverOptions extends DirectoryOptions {
  readonly yes?: boolean;
}

interface TimeOptions extends RecoverOptions {
  readonly customer?: string;
}

const timeVerbs = { show: 'time', accept: 'timeAccept', reset: 'timeReset' } as const;

const recoveryConsequences = [
  "The customer's connections are closed, and its log is cut off where it is damaged.",
  'Grants, borrows, used units and changes of policy or administrators after that point are lost.',
  'New checkouts open after the longest hold, so that no seat is granted twice.',
];
const resetConsequences = [
  'Each server concerned restarts, and its clients resume their sessions.',
  'License time is set back where it is ahead, so features that have expired by mistake are valid again.',
  'What has ended meanwhile stays ended, and borrows keep their dates.',
];

/** `lic hosting recover LABEL`: lets a customer continue with the readable part of its log. */
export async function recover(label: string, options: RecoverOptions): Promise<number> {
  checkLabel(label);
  if (options.yes !== true) return printUnconfirmed(recoveryConsequences, options);
  const salvage = await requestRecovery(options.data, label, runtime);
  if (options.json === true) {
    print(JSON.stringify({ ok: true, label, ...salvage }));
    return 0;
  }
  const { damage, lastIndex, keptAt } = salvage;
  print(plain(damage ?? 'The log is not damaged.'));
  print(lastIndex === 0 ? 'The customer begins with an empty log.' : `The log is kept up to entry ${lastIndex}.`);
  if (keptAt !== null) print(`The damaged file is kept as ${plain(keptAt)}.`);
  print(`${label} is served again. New checkouts open after the longest hold.`);
  return 0;
}

/** `lic hosting time [accept|reset]`. Exits with 1 if a customer's time could not be set back. */
export async function time(action: 'accept' | 'reset' | undefined, options: TimeOptions): Promise<number> {
  const label = options.customer;
  if (label !== undefined) checkLabel(label);
  if (action === 'reset' && options.yes !== true) return printUnconfirmed(resetConsequences, options);
  const result = await requestTime(options.data, { verb: timeVerbs[action ?? 'show'], label }, runtime);
  const ok = result.failed.length === 0;
  if (options.json === true) print(JSON.stringify({ ok, ...result }));
  else {
    if (action === 'reset') print(`Customers whose time was set back: ${result.corrected.length}.`);
    printTime(result);
  }
  for (const failure of result.failed) printError(plain(`${failure.label} is not corrected: ${failure.reason}`));
  return ok ? 0 : 1;
}

/** `lic hosting backup DIR`. Exits with 1 if a customer's log is damaged. */
export async function backup(target: string, options: DirectoryOptions): Promise<number> {
  const copy = await backUpDirectory(options.data, target);
  const ok = copy.damaged.length === 0;
  if (options.json === true) print(JSON.stringify({ ok, ...copy }));
  else {
    print(`Wrote ${plain(copy.path)} with ${copy.customers} ${copy.customers === 1 ? 'customer' : 'customers'}.`);
    print('It contains user names, and not the hosting secret. To restore it, serve a copy of it with --data.');
  }
  for (const label of copy.damaged)
    printError(`The log of ${label} is damaged, and was copied as it is. See lic hosting recover ${label}.`);
  return ok ? 0 : 1;
}

function checkLabel(label: string): void {
  if (labelSchema.safeParse(label).success) return;
  const where = "The process's log names it, and lic customers NAME shows it.";
  throw usageError(`${plain(label)} is not a customer's label, which has 20 lower-case letters and digits. ${where}`);
}

function printUnconfirmed(consequences: readonly string[], { json }: DirectoryOptions): number {
  if (json === true) print(JSON.stringify({ ok: false, code: 'NOT_CONFIRMED', consequences }));
  else {
    for (const consequence of consequences) print(consequence);
    printError('\nNothing has changed. To do this, repeat the command with --yes.');
  }
  return 2;
}

function printTime({ licenseTime, clock, pendingLeapMs, customerTime }: HostingTime): void {
  const minutesAhead = (later: string, earlier: string): number =>
    Math.trunc((Date.parse(later) - Date.parse(earlier)) / 60_000);
  print(`License time is ${licenseTime}, and this machine's clock says ${clock}.`);
  if (pendingLeapMs !== null)
    print(`The clock is ${minutesAhead(clock, licenseTime)} min ahead. If it is correct, run lic hosting time accept.`);
  if (minutesAhead(licenseTime, clock) > 0)
    print(`The clock is ${minutesAhead(licenseTime, clock)} min behind. If it is correct, run lic hosting time reset.`);
  if (customerTime === undefined) return;
  print(`The customer's last entry has the time ${customerTime}.`);
  const aheadMinutes = minutesAhead(customerTime, licenseTime);
  if (aheadMinutes > 0)
    print(`That is ${aheadMinutes} min ahead. To set it back, run lic hosting time reset with --customer.`);
}
