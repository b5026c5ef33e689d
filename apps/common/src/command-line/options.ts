import { isIP } from 'node:net';
import { dirname } from 'node:path';
import {
  type Command,
  type CommandUnknownOpts,
  InvalidArgumentError,
  Option,
  type OptionValues,
} from '@commander-js/extra-typings';
import { doubtAboutNumber, readDate, readNumber } from '@lic/runtime/internal/input';
import { services } from '../system/services/this-system.ts';
import type { CountArgument, CountOptions } from './feature-counts.ts';
import { waitMsMax } from './seat-options.ts';

const numberParser =
  (expected: string, isValid: (value: number) => boolean) =>
  (text: string): number => {
    const value = readNumber(text);
    if (isValid(value)) return value;
    const doubt = doubtAboutNumber(text);
    throw new InvalidArgumentError(`expected ${expected}${doubt === undefined ? '' : `; ${doubt}`}`);
  };

/** Parses a whole number from 1. */
export const wholeNumber = numberParser('a positive integer', (value) => Number.isSafeInteger(value) && value >= 1);

/** Parses the target of the advice. */
export const targetPercent = numberParser('a percentage from 50 to 100', (value) => value >= 50 && value <= 100);

/** Parses a port, leaving room above it for the ports of the other servers. */
export const port = numberParser(
  'a port from 1 to 65500',
  (value) => Number.isInteger(value) && value >= 1 && value <= 65_500,
);

/** Parses seconds from 0. */
export const seconds = numberParser('seconds from 0', (value) => value >= 0);

/** Parses a wait in the queue. */
export const waitSeconds = numberParser(
  `seconds from 0 to ${waitMsMax / 1_000} (${waitMsMax / 3_600_000} hours)`,
  (value) => value >= 0 && value * 1_000 <= waitMsMax,
);

/** Converts a date, with or without a time, to ISO 8601. */
export const date = (text: string): string => {
  const { iso, problem } = readDate(text);
  if (iso === undefined) throw new InvalidArgumentError(problem);
  return iso;
};

/** Parses a point in time as JavaScript defines it: without a zone it is local, except for a bare ISO date. */
export const moment = (text: string): Date => {
  const iso = date(text);
  return new Date(iso === text || iso.includes('T') ? iso : `${iso}T00:00`);
};

/** Checks an IP address. */
export const ipAddress = (text: string): string => {
  if (isIP(text) === 0) throw new InvalidArgumentError('expected an IPv4 or IPv6 address, for example 10.1.2.3');
  return text;
};

/** Collects the values of a repeatable option. */
export const collect = (text: string, before: readonly string[] = []): string[] => [...before, text];

/** Lets each repeated option with the placeholder `<list>` add to its list, in `command` and all below it. */
export function joinRepeatedLists(command: CommandUnknownOpts): void {
  for (const option of command.options.filter(({ flags }) => flags.endsWith('<list>')))
    option.argParser((text: string, before?: string) => (before === undefined ? text : `${before},${text}`));
  for (const inner of command.commands) joinRepeatedLists(inner);
}

/** Declares options that several commands share. The result adds them to a command, and to its type. */
export function optionSet<Added extends OptionValues>(add: (command: Command) => Command<[], Added>) {
  // A command is changed in place and keeps what it had, which the type of `add` can't say.
  return add as <Args extends unknown[], Own extends OptionValues, Inherited extends OptionValues>(
    command: Command<Args, Own, Inherited>,
  ) => Command<Args, Own & Added, Inherited>;
}

/** Options of a command that connects to servers. */
export const withServerOptions = optionSet((command) =>
  command
    .option(
      '--servers <list>',
      `a comma-separated list of server hosts or addresses (LIC_SERVERS; default: the servers configured in ${dirname(services.firstConfig)}, or the servers of a triad running on this machine)`,
    )
    .option(
      '--activation <url|id>',
      'use the hosted seats identified by this license id or activation service URL (LIC_ACTIVATION)',
    )
    .option('--vendor-key <key>', "the vendor's public key, or a file containing it (LIC_VENDOR_KEY)")
    .option(
      '--dir <dir>',
      'read the server addresses, vendor key and admin tokens from a directory created by `lic setup` or `lic triad`',
    )
    .option('--ca <file>', 'CA certificates (PEM) for verifying tls and wss servers (LIC_CA)')
    .option('--proxy <url>', 'connect through this HTTP proxy: http://[user:password@]host:port (LIC_PROXY)'),
);

/** {@link withServerOptions}, plus `--json`. */
export const withClientOptions = optionSet((command) =>
  withServerOptions(command).option('--json', 'print single-line JSON'),
);

/** {@link withClientOptions}, plus `--token-file`. */
export const withAdminOptions = optionSet((command) =>
  withClientOptions(command).option(
    '--token-file <file>',
    "a file containing an administrator's secret or the server's admin token (LIC_ADMIN_TOKEN)",
  ),
);

/** Options of a request for seats of one user. */
export const withOwnSeatOptions = optionSet((command) =>
  command
    .option('--count <n>', 'the number of seats', wholeNumber, 1)
    .option('--version <version>', 'the lowest acceptable version (default: any)')
    .option(
      '--released-at <date>',
      "the release date of the product, which is checked against the license's supportedUntil date",
      date,
    )
    .option(
      '--display <display>',
      "the user's display, such as :0 for X11; needed if the license or the policy refers to displays",
    ),
);

/** Records the order of `--feature`, `--count` and `--count-min` in the option `countArguments`, for `featureCounts`. */
export const withCountOrder = optionSet<Pick<CountOptions, 'countArguments'>>((command) => {
  const given: CountArgument[] = [];
  for (const option of ['feature', 'count', 'count-min'] as const)
    command.on(`option:${option}`, (value: string) => given.push({ option, value }));
  return command.setOptionValue('countArguments' satisfies keyof CountOptions, given);
});

/** Options of a request for seats that may be partial or shared. */
export const withSeatOptions = optionSet((command) =>
  withCountOrder(withOwnSeatOptions(command))
    .option(
      '--count-min <n>',
      'the minimum number of seats to accept if the full --count is not available (default: --count)',
      wholeNumber,
    )
    .option(
      '--share-key <key>',
      'a share key, such as a project or document name. If the license allows sharing by key, only checkouts with the same share key can share a seat',
    ),
);

/** The option that chooses the rows of a CSV file. */
export const onlyOption = () =>
  new Option(
    '--only <heading=values>',
    'include only rows in which the named column has one of the listed values, for example Status=active,trial (repeatable)',
  ).argParser<string[]>(collect);

/** The option that overrules the marks in a column of a CSV file. */
export const ignoreOption = () =>
  new Option(
    '--ignore <heading>',
    'ignore this status column, so that rows marked "revoked", "disabled" or similar are included (repeatable)',
  ).argParser<string[]>(collect);
