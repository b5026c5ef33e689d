import { type Command, Option } from '@commander-js/extra-typings';
import type { CommandLine } from '@lic/common/src/command-line/command-line.ts';
import { daysOrDate, withOfficeOption } from './office-options.ts';

/** Declares the commands of `lic office` for its catalog and its staff. */
export function addStaffCommands(commands: Command, runs: CommandLine['runs']): void {
  withOfficeOption(commands.command('catalog').description('print the catalog, or replace it'))
    .option('--replace <file>', 'validate this YAML file and save it as the catalog')
    .option(
      '--base <file>',
      'a saved copy of the catalog; --replace fails if the catalog has changed since the copy was saved',
    )
    .option('--json', 'with --replace: print single-line JSON')
    .action(runs(() => import('../office/catalog.ts'), 'catalog'));

  const staff = () => import('../office/staff.ts');
  const members = commands.command('staff').description('manage who may use the staff page and API');
  const role = new Option('--role <role>', "the member's role").choices([
    'viewer',
    'support',
    'sales',
    'admin',
  ] as const);
  withOfficeOption(
    members
      .command('add <name>')
      .description('add a staff member and print their token, which replaces any previous token'),
  )
    .addOption(role.makeOptionMandatory())
    .option('--expires <when>', 'when the token expires, such as 30d or 2027-12-31 (default: 90d)', daysOrDate)
    .option('--json', 'print single-line JSON')
    .action(runs(staff, 'add'));
  withOfficeOption(members.command('list').description('list staff members and their roles'))
    .option('--json', 'print single-line JSON')
    .action(runs(staff, 'list'));
  withOfficeOption(members.command('remove <name>'))
    .description('remove a staff member; their token stops working immediately')
    .action(runs(staff, 'remove'));
  withOfficeOption(commands.command('changes'))
    .description(
      'show the audit log of approved sales, dismissed orders, and changes to the catalog, staff and shop token',
    )
    .option('--last <count>', 'how many changes to list (default: 100)', Number)
    .option('--json', 'print single-line JSON')
    .action(runs(staff, 'changes'));
}
