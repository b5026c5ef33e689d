import { Option } from '@commander-js/extra-typings';
import type { CommandLine } from '@lic/common/src/command-line/command-line.ts';
import {
  collect,
  date,
  optionSet,
  port,
  targetPercent,
  wholeNumber,
  withAdminOptions,
} from '@lic/common/src/command-line/options.ts';
import { sortColumns } from '../cli/reports/feature-order.ts';

const withSourceOptions = optionSet((command) =>
  withAdminOptions(command)
    .option(
      '--license <file>',
      'the license that was active when the oldest remaining usage record was written; needed if earlier records were deleted (repeatable)',
      collect,
    )
    .option('--allow-unsigned', 'accept usage records that have no verified signature'),
);
const withSpanOptions = optionSet((command) =>
  command
    .option('--from <date>', 'the start of the period: a date, or a timestamp such as 2026-12-17T08:00Z', date)
    .option('--to <date>', 'the end of the period: a date (inclusive), or a timestamp', date)
    .option('--zone <zone>', 'the time zone for dates, such as Europe/Berlin (default: UTC)'),
);
const target = 'recommend enough seats to grant this percentage of requests without waiting (default: 99)';
const csvFile = 'the CSV file to write (default: standard output)';
const withSelectionOptions = optionSet((command) =>
  withSpanOptions(withSourceOptions(command))
    .option('--feature <feature>', 'include only this feature (repeatable)', collect)
    .option('--mask', 'replace user and host names with pseudonyms, and omit projects and labels'),
);

/** Declares the commands that show how the licenses are used. */
export function addReportCommands({ addCommand, runs }: CommandLine): void {
  const load = () => import('../cli/reports/report.ts');
  const report = addCommand(
    'report [path...]',
    'report on license usage, including recommendations, costs, denials and users; reads from the servers or from files',
  );
  withSelectionOptions(report)
    .addOption(
      new Option('--per <period>', 'list peak usage per day, month or year')
        .choices(['day', 'month', 'year'])
        .default('month'),
    )
    .option('--target <percent>', target, targetPercent)
    .option('--reasons', 'explain each recommendation')
    .option('--user <user>', "show only this user's share of usage, waits and denials; omit recommendations and costs")
    .option(
      '--group <group>',
      'like --user, but for a policy group; usage counts toward the groups that the user belonged to at the time',
    )
    .addOption(new Option('--sort <column>', 'how to sort the features').choices(sortColumns).default('advice'))
    .option('--csv <table>', 'write one complete report table (such as features, users or groupCosts) as CSV')
    .option('-o, --out <file>', csvFile)
    .option(
      '--verify',
      'read all records, and fail unless their signatures can be verified; without it, all records are read if there are few, or with --json',
    )
    .option(
      '--no-verify',
      'use precomputed usage summaries from the servers or from a directory; signatures are not verified',
    )
    .addOption(
      new Option('--acts', 'instead of reporting usage, list administrative actions and who performed them').conflicts([
        'user',
        'group',
        'csv',
        'out',
      ]),
    )
    .enablePositionalOptions()
    .action(runs(() => import('../cli/reports/summary.ts'), 'report'));
  const loadFeature = () => import('../cli/reports/feature-reports.ts');
  withSpanOptions(withAdminOptions(report.command('curve <feature> [directory]')))
    .description(
      'print the number of seats in use, the number of licensed seats and the queue length over time (default: the last day)',
    )
    .option('--steps <n>', 'the maximum number of time intervals (default: 50, or 700 for CSV and JSON)', wholeNumber)
    .option('--csv', 'write CSV')
    .option('-o, --out <file>', csvFile)
    .action(runs(loadFeature, 'reportCurve'));
  withSpanOptions(withAdminOptions(report.command('estimate <feature> [directory]')))
    .description(
      'estimate how adding or removing seats would affect waits and denials (by default, several seat counts are compared)',
    )
    .option('--target <percent>', target, targetPercent)
    .option('--more <n>', 'estimate the effect of adding this many seats or tokens', wholeNumber)
    .option('--fewer <n>', 'estimate the effect of removing this many seats or tokens', wholeNumber)
    .action(runs(loadFeature, 'reportEstimate'));
  withSourceOptions(report.command('verify [path...]'))
    .description(
      'check that the usage records are signed, and that none was changed, added or removed. If the check fails, report the first invalid record and exit with code 1',
    )
    .option(
      '--known <record:hash>',
      'check that a previously verified record is still present; specify the last record reported by `lic report verify` (repeatable)',
      collect,
    )
    .addOption(
      new Option(
        '--require-signed',
        "fail even if only a server's newest records still await their signature",
      ).conflicts('allowUnsigned'),
    )
    .action(runs(load, 'verifyReport'));
  withSelectionOptions(report.command('export [path...]'))
    .description('export the usage records in their original JSON Lines format, or as CSV')
    .addOption(new Option('--format <format>', 'the format').choices(['jsonl', 'csv']).default('jsonl'))
    .option('--label <label>', 'include only the records of requests with exactly this label')
    .option('--bom', 'begin CSV with a byte order mark, which Excel needs to recognise UTF-8')
    .option('-o, --out <file>', 'the file to write (default: standard output)')
    .action(runs(load, 'exportReport'));
  report
    .command('read <directory>', { hidden: true })
    .action(runs(() => import('../cli/reports/read-usage.ts'), 'readUsage'));
  withAdminOptions(
    addCommand('console', 'open the console in a browser on this machine, using a verified connection to the servers'),
  )
    .option('--port <port>', 'the port to listen on at 127.0.0.1 (default: any free port)', port)
    .option('--no-open', 'only print the URL')
    .action(runs(() => import('../cli/console/console.ts'), 'openConsole'));
}
