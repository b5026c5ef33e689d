import { readdir } from 'node:fs/promises';
import { hostname } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { type Borrowed, openBorrow } from '@lic/client';
import { fileBorrowStore } from '@lic/client/node';
import { type SeatOptions, seatsAskedFor } from '@lic/common/src/command-line/seat-options.ts';
import { durationDoubt, parseDurationMs } from '@lic/common/src/config/duration.ts';
import { makeDirectory } from '@lic/common/src/files/make-directory.ts';
import { plain, print, printTable, style } from '@lic/common/src/output/print.ts';
import { admin } from '@lic/common/src/remote/admin.ts';
import { seatClient, type VendorOption } from '@lic/common/src/remote/seat-client.ts';
import {
  type ConnectOptions,
  forSeats,
  hostedSeatsOf,
  resolveVendorKey,
  type ServerListOptions,
} from '@lic/common/src/remote/server-list.ts';
import { untilInterrupted } from '@lic/common/src/system/interrupted.ts';
import { homeDirectory } from '@lic/common/src/system/own-user.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import type { VendorKeys } from '@lic/core';
import { errorCode, isLicError } from '@lic/interfaces';
import { protocolLimits } from '@lic/protocol/internal';
import { runtime } from '@lic/runtime';
import { ignoreSecret, protectSecret } from '@lic/runtime/internal/files';
import { plural, pluralForm } from '@lic/runtime/internal/text';
import { attempt, say } from './attempt.ts';

/** Options that locate a borrow file: `--file`, else a file named after the feature in the borrow directory. */
export interface BorrowFileOptions extends ConnectOptions, VendorOption {
  readonly file?: string;
  readonly json?: boolean;
}

/** Options of `lic borrow`. */
export interface BorrowCliOptions extends BorrowFileOptions, Omit<SeatOptions, 'countMin' | 'shareKey'> {
  readonly for?: string;
  readonly until?: Date;
  readonly present?: boolean;
}

const suffix = '.borrow';

/**
 * `lic borrow FEATURE` borrows seats, or presents an existing borrow to the servers. `lic borrow` lists the borrows of
 * this machine.
 */
export function borrow(feature: string | undefined, options: BorrowCliOptions): Promise<number> {
  if (feature === undefined) return list(options);
  return attempt(options, () => (options.present === true ? present(feature, options) : take(feature, options)));
}

/**
 * `lic return FEATURE` returns a borrow of this machine. Given a borrow id from a report (`b12`), it returns a borrow
 * whose machine is lost.
 */
export function giveBack(what: string, options: BorrowFileOptions & ServerListOptions): Promise<number> {
  if (/^b[1-9]\d*$/.test(what) && options.file === undefined) {
    // The servers in LIC_SERVERS may have another borrow with this id.
    if (options.vendor !== undefined)
      throw usageError('To return borrowed seats by id, specify the servers with --servers instead of --vendor.');
    return admin({ verb: 'return', borrow: what }, options);
  }
  return attempt(options, async () => {
    const store = fileBorrowStore(borrowPath(what, options));
    if ((await store.load()) === undefined)
      throw usageError(`No borrowed seats found in ${borrowPath(what, options)}.`);
    await using client = await seatClient(options);
    await client.returnBorrow(store);
    say(options, { returned: true }, `Returned the borrowed seats of ${plain(what)}.`);
  });
}

async function take(feature: string, options: BorrowCliOptions): Promise<void> {
  const seats = seatsAskedFor(options);
  const file = borrowPath(feature, options);
  using interrupted = untilInterrupted();
  await makeDirectory(dirname(file));
  await (options.file === undefined ? ignoreSecret(file) : protectSecret(file));
  await using client = await seatClient(options);
  const borrowed = await client.borrow(feature, {
    ...seats,
    ...expiryOf(options),
    store: fileBorrowStore(file),
    signal: interrupted.signal,
  });
  const { count, version, untilMs, earlyReturn, clockAheadMs, leftMs } = borrowed;
  say(
    options,
    { borrowed: true, ...factsOf(borrowed), earlyReturn, clockAheadMs, leftMs, file },
    `${style('green', 'Borrowed')} ${plural(count, 'seat')} of ${plain(feature)} ${version} until ${instant(untilMs)}, on this machine.`,
  );
  if (options.json !== true) {
    if (clockAheadMs !== undefined && leftMs !== undefined) print(style('yellow', clockWarning(clockAheadMs, leftMs)));
    print(`Saved to ${file}.`);
    const fileOption = options.file === undefined ? '' : ` --file ${file}`;
    const giving = `lic return ${plain(feature)}${fileOption} gives ${pluralForm(count, 'it', 'them')} back`;
    if (earlyReturn === undefined) print(`${giving}.`);
    else if (earlyReturn === 'never')
      print(style('yellow', 'The license does not allow these borrowed seats to be returned early.'));
    else print(`${giving}, unless the license's limit on early returns has been reached; see lic status.`);
  }
}

function clockWarning(aheadMs: number, leftMs: number): string {
  const difference = `${left(Math.abs(aheadMs) + 30_000)} ${aheadMs > 0 ? 'ahead of' : 'behind'}`;
  return `This machine's clock is ${difference} the license servers' clock. The borrowing period has ${left(leftMs)} left. If this machine's clock is wrong, correct it.`;
}

async function present(feature: string, options: BorrowCliOptions): Promise<void> {
  await using client = await seatClient(options);
  await client.presentBorrow(fileBorrowStore(borrowPath(feature, options)));
  say(options, { presented: true }, `The borrowed seats of ${plain(feature)} are now registered with the servers.`);
}

function expiryOf(options: BorrowCliOptions): { readonly for: number } | { readonly until: Date } {
  const { for: duration, until } = options;
  if (duration === undefined && until !== undefined) return { until };
  if (duration === undefined || until !== undefined)
    throw usageError('Specify a duration or an end time: use either --for 5d or --until 2026-12-24T18:00Z.');
  const ms = parseDurationMs(duration);
  if (ms !== undefined && ms >= 1 && ms <= protocolLimits.borrowMsMax) return { for: ms };
  throw usageError(
    `--for ${duration} is invalid: expected a duration such as 8h or 5d, at most 366d${durationDoubt(duration)}.`,
  );
}

/** Lists the local borrows, and verifies each as a product would. Exits with 1 if any of them can't be used. */
async function list(options: BorrowCliOptions): Promise<number> {
  const vendorKey = (await resolveVendorKey(options)) ?? (await hostedSeatsOf(forSeats(options)))?.vendorKey;
  if (vendorKey === undefined)
    throw usageError(
      "Borrowed seats can't be verified without the vendor's key. Use --vendor-key KEY, or LIC_VENDOR_KEY.",
    );
  const files = options.file === undefined ? await filesIn(borrowDirectory()) : [options.file];
  const rows = [];
  for (const file of files) rows.push({ file, ...(await inspectBorrow(file, vendorKey)) });
  if (options.json === true)
    print(
      JSON.stringify({
        borrows: rows.map(({ file, borrowed, problem }) => ({
          file,
          ...(borrowed === undefined ? {} : factsOf(borrowed)),
          ...(problem === undefined ? {} : { code: problem.code, message: problem.message }),
        })),
      }),
    );
  else if (rows.length === 0) print(`No borrowed seats found in ${borrowDirectory()}.`);
  else
    printTable(
      ['FEATURE', 'VERSION', 'SEATS', 'UNTIL', 'LEFT'],
      rows.map(({ file, borrowed, problem }) =>
        borrowed === undefined
          ? [plain(file), '', '', '', style('red', problem?.code ?? '')]
          : [
              plain(borrowed.feature),
              plain(borrowed.version),
              String(borrowed.count),
              instant(borrowed.untilMs),
              left(borrowed.untilMs - runtime.now()),
            ],
      ),
    );
  for (const { file, problem } of options.json === true ? [] : rows)
    if (problem !== undefined) print(plain(`${basename(file)}: ${problem.message}`));
  return rows.some(({ problem }) => problem !== undefined) ? 1 : 0;
}

async function inspectBorrow(file: string, vendorKey: VendorKeys) {
  try {
    await using open = await openBorrow({ store: fileBorrowStore(file), vendorKey, host: hostname() });
    return { borrowed: open.borrow };
  } catch (error) {
    if (!isLicError(error)) throw error;
    return { problem: error };
  }
}

async function filesIn(path: string): Promise<readonly string[]> {
  const names = await readdir(path).catch((error: unknown) => {
    if (errorCode(error) === 'ENOENT') return [];
    throw error;
  });
  return names
    .filter((name) => name.endsWith(suffix))
    .map((name) => join(path, name))
    .sort();
}

/** `LIC_BORROWS`, else a directory within this user's data directory. */
function borrowDirectory(): string {
  const configured = process.env['LIC_BORROWS'];
  if (configured !== undefined && configured !== '') return configured;
  const data = process.platform === 'win32' ? process.env['LOCALAPPDATA'] : process.env['XDG_DATA_HOME'];
  if (data) return join(data, 'lic', 'borrows');
  const home = homeDirectory();
  // Not a temporary directory: a borrow whose file is lost keeps its seats until it expires.
  if (home === undefined)
    throw usageError(
      'This user has no home directory in which to store borrowed seats. Set LIC_BORROWS to a directory, or use --file.',
    );
  return join(home, '.local', 'share', 'lic', 'borrows');
}

function borrowPath(feature: string, { file }: BorrowFileOptions): string {
  return file ?? join(borrowDirectory(), `${encodeURIComponent(feature)}${suffix}`);
}

function factsOf({ feature, version, count, user, host, sinceMs, untilMs }: Borrowed) {
  const [since, until] = [new Date(sinceMs).toISOString(), new Date(untilMs).toISOString()];
  return { feature, version, count, user, host, since, until };
}

function instant(ms: number): string {
  return `${new Date(ms).toISOString().slice(0, 16).replace('T', ' ')} UTC`;
}

function left(ms: number): string {
  const minutes = Math.max(0, Math.floor(ms / 60_000));
  const [days, hours] = [Math.floor(minutes / 1440), Math.floor(minutes / 60) % 24];
  return days > 0 ? `${days} d ${hours} h` : hours > 0 ? `${hours} h ${minutes % 60} min` : `${minutes} min`;
}
