import { Argument, Option } from '@commander-js/extra-typings';
import { sortColumns } from '../reports/feature-order.ts';
import type { CommandLine } from './command-line.ts';
import { collect, date, optionSet, port, targetPercent, wholeNumber, withAdminOptions } from './options.ts';

const withSourceOptions = optionSet((command) =>
  withAdminOptions(command).option(
    '--license <file>',
    'the license that was active before the first record, if older records were deleted (repeatable)',
    collect,
  ),
);
const withSpanOptions = optionSet((command) =>
  command
    .option('--from <date>', 'from this day, or from a timestamp such as 2026-12-17T08:00Z', date)
    .option('--to <date>', 'until the end of this day, or until a timestamp', date)
    .option('--zone <zone>', 'the time zone for dates, such as Europe/Berlin (default: UTC)'),
);
const target = 'recommend seat counts that serve this percentage of requests immediately (default: 99)';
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
    'summarize usage from the servers or from files: recommendations, costs, denials and users',
  );
  withSelectionOptions(report)
    .addOption(
      new Option('--per <period>', 'the period by which peaks are listed')
        .choices(['day', 'month', 'year'])
        .default('month'),
    )
    .option('--target <percent>', target, targetPercent)
    .option('--reasons', 'explain each recommendation')
    .option('--user <user>', "this user's shares, waits and denials only, without recommendations or costs")
    .option('--group <group>', 'the same for a policy group, with its members at the time')
    .addOption(new Option('--sort <column>', 'how to sort the features').choices(sortColumns).default('advice'))
    .option('--csv <table>', 'write one table with all rows as CSV, such as features, users or groupCosts')
    .option('-o, --out <file>', csvFile)
    .option('--verify', 'read all records and verify their signatures (default: for small records, and with --json)')
    .option('--no-verify', 'use the summaries stored on the servers or in a directory')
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
    .option('--steps <n>', 'the maximum number of steps (default: 50, or 700 for CSV and JSON)', wholeNumber)
    .option('--csv', 'write CSV')
    .option('-o, --out <file>', csvFile)
    .action(runs(loadFeature, 'reportCurve'));
  withSpanOptions(withAdminOptions(report.command('estimate <feature> [directory]')))
    .description('estimate waits and denials with more or fewer seats (default: several counts)')
    .option('--target <percent>', target, targetPercent)
    .option('--more <n>', 'with this many more seats or tokens', wholeNumber)
    .option('--fewer <n>', 'with this many fewer', wholeNumber)
    .action(runs(loadFeature, 'reportEstimate'));
  withSourceOptions(report.command('verify [path...]'))
    .description(
      'check that no record was changed, added or removed, and report the first invalid record (exit code 1)',
    )
    .option(
      '--known <record:hash>',
      'a record that an earlier check reported as the newest, and that must still exist (repeatable)',
      collect,
    )
    .option('--require-signed', 'exit with 1 unless all records are signed by a vendor-licensed server')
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
    .option('--no-open', 'only print the URL')
    .action(runs(() => import('../console/console.ts'), 'openConsole'));
}
