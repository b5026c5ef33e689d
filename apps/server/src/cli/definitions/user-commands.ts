import { Argument, Option } from '@commander-js/extra-typings';
import type { CommandLine } from './command-line.ts';
import { ignoreOption, onlyOption, withAdminOptions } from './options.ts';

const columnHelp = "the heading of the list's column with the names, or its number if there are no headings";

/** Declares `lic user`. */
export function addUserCommands({ addCommand, runs, send }: CommandLine): void {
  const users = addCommand('user', 'issue, list and remove personal keys for hosted seats');
  const userCommand = <Usage extends string>(usage: Usage, description: string) =>
    withAdminOptions(users.command(usage).description(description));

  userCommand('add [user]', 'issue a personal key, and print it once')
    .option('--from <file>', 'a list of staff in CSV: issue a key to each name that has none')
    .option('--column <heading>', columnHelp)
    .addOption(onlyOption())
    .addOption(ignoreOption())
    .option('--job', 'the key is for a job, which lic user remove --except leaves alone')
    .option('--expires <duration>', 'how long the key is valid, such as 90d (default: no expiry)')
    .addOption(new Option('--replace', "replace the user's key; running seats go on").conflicts('from'))
    .option('-o, --out <file>', 'a new file for the key, or with --from for a CSV of names and keys')
    .action(runs(() => import('../admin/users/add-users.ts'), 'addUsers'));
  userCommand('list', 'list the names that have a key, with its expiry and their seats in use').action(
    runs(() => import('../admin/users/list-users.ts'), 'listUsers'),
  );
  userCommand('remove [user...]', 'remove personal keys, and end their grants')
    .option('--except <file>', 'a list of staff in CSV: remove all people whom it lacks, but no job')
    .option('--column <heading>', columnHelp)
    .addOption(onlyOption())
    .addOption(ignoreOption())
    .option('--dry-run', 'with --except: change nothing, and print who would be removed')
    .option('--yes', 'with --except: remove them even if they are more than half of all people')
    .action(runs(() => import('../admin/users/remove-keys.ts'), 'removeKeys'));
  userCommand('require', 'set whether seats need a personal key')
    .addArgument(new Argument('<state>', 'on: the license key takes no more seats').choices(['on', 'off']))
    .action((state, options) => send({ verb: 'userRequire', isRequired: state === 'on' }, options));
}
