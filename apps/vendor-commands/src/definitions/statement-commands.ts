import { InvalidArgumentError } from '@commander-js/extra-typings';
import type { CommandLine } from '@lic/common/src/command-line/command-line.ts';
import { withAdminOptions } from '@lic/common/src/command-line/options.ts';
import { withOfficeOption } from './office-options.ts';

function month(text: string): string {
  if (!/^[2-9]\d{3}-(?:0[1-9]|1[0-2])$/.test(text)) throw new InvalidArgumentError('expected a month, such as 2026-11');
  return text;
}

/** Declares the commands with which customers write usage statements, and vendors check them. */
export function addStatementCommands({ addCommand, runs }: CommandLine): void {
  const statements = () => import('../office/statement.ts');
  const statement = addCommand(
    'statement',
    'write a monthly usage statement for the vendor, with anonymous totals signed by the servers',
  );
  withAdminOptions(statement)
    .option('--month <month>', 'the month in UTC, such as 2026-11', month)
    .option('-o, --out <file>', 'the statement file to write (default: statement-MONTH.json)')
    .enablePositionalOptions()
    .action(runs(statements, 'writeStatement'));
  withOfficeOption(statement.command('check <file>'))
    .description(
      "verify a customer's usage statement, and store the statement in the office (exit code 1 if problems are found)",
    )
    .option('--json', 'print single-line JSON')
    .action(runs(statements, 'checkStatement'));
}
