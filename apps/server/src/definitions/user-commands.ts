import { Argument, Option } from '@commander-js/extra-typings';
import type { CommandLine } from '@lic/common/src/command-line/command-line.ts';
import { ignoreOption, onlyOption, withAdminOptions } from '@lic/common/src/command-line/options.ts';

const columnHelp = 'the heading of the name column, or its number if there are no headings';

/** Declares `lic user`. */
export function addUserCommands({ addCommand, runs }: CommandLine): void {
  const users = addCommand('user', 'issue, list and remove personal keys for hosted seats');
  const userCommand = <Usage extends string>(usage: Usage, description: string) =>
    withAdminOptions(users.command(usage).description(description));

  userCommand('add [user]', 'issue a personal key, and print it once')
    .option('--from <file>', "issue a key to each user in this CSV staff list who doesn't have one")
    .option('--column <heading>', columnHelp)
    .addOption(onlyOption())
    .addOption(ignoreOption())
    .option(
      '--job',
      'mark the key as belonging to an automated job, so that `lic user remove --except` does not remove the key',
    )
    .addOption(
      new Option(
        '--service',
        'like --job, and the key may also check out for other users, who need no keys of their own',
      ).conflicts('from'),
    )
    .option('--expires <duration>', 'how long the key is valid, such as 90d (default: no expiry)')
    .addOption(new Option('--replace', "replace the user's key; seats in use are unaffected").conflicts('from'))
    .option(
      '-o, --out <file>',
      'write the key to this new file; with --from, the output is a CSV list of names and keys',
    )
    .action(runs(() => import('../cli/admin/users/add-users.ts'), 'addUsers'));
  userCommand('list', "list the users who have personal keys, with each key's expiry date and the seats in use").action(
    runs(() => import('../cli/admin/users/list-users.ts'), 'listUsers'),
  );
  userCommand('remove [user...]', "remove users' personal keys, and revoke the seats checked out with those keys")
    .option('--except <file>', 'remove all users who are not in this CSV staff list; keys of automated jobs are kept')
    .option('--column <heading>', columnHelp)
    .addOption(onlyOption())
    .addOption(ignoreOption())
    .option('--dry-run', 'with --except: only print who would be removed')
    .option('--yes', 'with --except: proceed even if more than half of all users would be removed')
    .action(runs(() => import('../cli/admin/users/remove-keys.ts'), 'removeKeys'));
  userCommand('require', 'set whether checkouts require a personal key')
    .addArgument(
      new Argument(
        '<state>',
        'if "on", every checkout requires a personal key, and checkouts with the shared license key are denied',
      ).choices(['on', 'off']),
    )
    .action(runs(() => import('../cli/admin/users/require-keys.ts'), 'requireKeys'));
}
