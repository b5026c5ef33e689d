import { Argument, Option } from '@commander-js/extra-typings';
import { sortColumns } from '../reports/feature-order.ts';
import type { CommandLine } from './command-line.ts';
import { collect, date, optionSet, port, targetPercent, wholeNumber, withAdminOptions } from './options.ts';

const withSourceOptions = optionSet((command) =>
  withAdminOptions(command).option(
    '--license <file>',
    'the license in force before the first record, if older records were deleted (repeatable)',
    collect,
  ),
);
const withSpanOptions = optionSet((command) =>
  command
    .option('--from <date>', 'from this day, or from a timestamp such as 2026-12-17T08:00Z', date)
    .option('--to <date>', 'until the end of this day, or until a timestamp', date)
    .option('--zone <zone>', 'the time zone of days, such as Europe/Berlin (default: UTC)'),
);
const target = 'advise the counts with which this share of requests gets a seat at once (default: 99)';
const csvFile = 'the CSV file to write (default: standard output)';
const withSelectionOptions = optionSet((command) =>
  withSpanOptions(withSourceOptions(command))
    .option('--feature <feature>', 'this feature only (repeatable)', collect)
    .option('--mask', 'replace user and host names with pseudonyms'),
);

/** Declares the commands that show how the licenses are used. */
export function addReportCommands({ addCommand, runs }: CommandLine): void {
  const load = () => import('../reports/report.ts');
  const report = addCommand(
    'report [path...]',
    'summarize the usage record of the servers or in files: what to cancel or buy, who pays, denials and users',
  );
  withSelectionOptions(report)
    .addOption(
      new Option('--per <period>', 'the period by which peaks are listed')
        .choices(['day', 'month', 'year'])
        .default('month'),
    )
    .option('--target <percent>', target, targetPercent)
    .option('--reasons', 'explain each piece of advice')
    .option('--user <user>', "this user's shares, waits and denials only, without advice and costs")
    .option('--group <group>', 'the same for a group of the policy, as it was at the time')
    .addOption(new Option('--sort <column>', 'the order of the features').choices(sortColumns).default('advice'))
    .option('--csv <table>', 'write one table with all rows as CSV, such as features, users or groupCosts')
    .option('-o, --out <file>', csvFile)
    .option('--verify', 'read all records and verify their signatures (default: for small records, and with --json)')
    .option('--no-verify', 'use the summaries of the servers or of a directory')
    .addOption(
      new Option('--acts', 'list administrative actions and their authors instead').conflicts([
        'user',
        'group',
        'csv',
        'out',
      ]),
    )
    .enablePositionalOptions()
    .action(runs(() => import('../reports/summary.ts'), 'report'));
  const loadFeature = () => import('../reports/feature-reports.ts');
  withSpanOptions(withAdminOptions(report.command('curve <feature> [directory]')))
    .description('print the seats in use, the licensed count and the queue over time (default: the last day)')
    .option('--steps <n>', 'the most steps (default: 50, or 700 for CSV and JSON)', wholeNumber)
    .option('--csv', 'write CSV')
    .option('-o, --out <file>', csvFile)
    .action(runs(loadFeature, 'reportCurve'));
  withSpanOptions(withAdminOptions(report.command('estimate <feature> [directory]')))
    .description('estimate the waits and denials with more seats and with fewer (default: several counts)')
    .option('--target <percent>', target, targetPercent)
    .option('--more <n>', 'with this many more seats or tokens', wholeNumber)
    .option('--fewer <n>', 'with this many fewer', wholeNumber)
    .action(runs(loadFeature, 'reportEstimate'));
  withSourceOptions(report.command('verify [path...]'))
    .description('check that no record was changed, added or removed, and name the first invalid record (exit code 1)')
    .option(
      '--known <record:hash>',
      'a record that an earlier check printed as the newest, and that must still be there (repeatable)',
      collect,
    )
    .option('--require-signed', 'exit with 1 unless a server of a vendor-signed license has signed all records')
    .action(runs(load, 'verifyReport'));
  withSelectionOptions(report.command('export [path...]'))
    .description('write the records as JSON Lines, byte for byte, or as CSV')
    .addOption(new Option('--format <format>', 'the format').choices(['jsonl', 'csv']).default('jsonl'))
    .option('--bom', 'begin CSV with a byte order mark, which Excel needs to recognise UTF-8')
    .option('-o, --out <file>', 'the file to write (default: standard output)')
    .action(runs(load, 'exportReport'));
  report
    .command('read <directory>', { hidden: true })
    // Only servers of 0.1.0 pass these.
    .addArgument(new Argument('[method]').choices(['summary', 'history', 'acts']))
    .argument('[argument]')
    .action(runs(() => import('../reports/read-usage.ts'), 'readUsage'));
  withAdminOptions(
    addCommand('console', 'open the console in a browser on this machine, through a verified connection'),
  )
    .option('--port <port>', 'the port on 127.0.0.1 (default: a free one)', port)
    .option('--no-open', 'only print the address')
    .action(runs(() => import('../console/console.ts'), 'openConsole'));
}
