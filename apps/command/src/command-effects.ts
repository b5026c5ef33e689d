import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { quoted } from '@lic/common/src/system/shell-words.ts';

/** A command as it was typed. */
interface Invocation {
  /** The first argument, quoted for a shell. */
  readonly name: string;
  readonly args: readonly unknown[];
  /** The options that the sentences name or test. */
  readonly options: Readonly<Record<string, string | boolean | undefined>>;
}

/**
 * What a command does besides printing, which a user must be told if its output is lost.
 *
 * - `reads`: it changes nothing, apart from the file of `--out`.
 * - `serves`: it runs until it is stopped, and its output is a log.
 * - `holds`: it runs until it is stopped, and its output is a result.
 * - A function says what a successful run has changed, and how to get what was lost. False: nothing has changed.
 */
type Effect = 'reads' | 'serves' | 'holds' | ((invocation: Invocation) => string | false);

const made =
  (sentence: string): Effect =>
  () =>
    sentence;

/** For a command that changes something only with one of these options. */
const madeWith =
  (names: readonly string[], sentence: string): Effect =>
  ({ options }) =>
    names.some((name) => options[name] !== undefined) && sentence;

const licensesChanged = made('The change was made. To see the active licenses, run `lic license list`.');
const serversChanged = made('The change was made. To see the state of the servers, run `lic status`.');
const grantsRevoked = made('The change was made. To see the remaining grants, run `lic status`.');
const officeChanged = made('The change was recorded in the office.');
const poolChanged = made('The change was made to the hosted seats.');
const secretsOfSale = (name: string): string =>
  `To print the license key, run \`lic office key ${name}\`. For hosted seats, \`lic office admin-secret ${name}\` prints the administrator's secret.`;
const copied: Effect = ({ options }) => `The data was ${options['move'] === true ? 'moved' : 'copied'} to the target.`;

/** Every command that has an action, by its words. A test compares this table with the command tree. */
export const commandEffects: Readonly<Record<string, Effect>> = {
  help: 'reads',
  keygen: ({ options }) => `The key pair was generated: vendor.key and vendor.pub are in ${options['out']}.`,
  identity: ({ options }) => `The identity key is in ${options['out']}. To show it, rerun the command.`,
  sign: 'reads',
  inspect: 'reads',
  install: made('The license was installed.'),
  activate: made('This machine was activated.'),
  'import flexnet': 'reads',
  'import flexnet-options': 'reads',
  request: 'reads',
  sell: ({ name }) => `The sale was recorded, so don't repeat it. ${secretsOfSale(name)}`,
  issue: ({ name }) => `The order was recorded, so don't repeat it. To see it, run \`lic customers ${name}\`.`,
  customers: 'reads',
  statement: 'reads',
  'statement check': made('The statement was checked, and stored in the office.'),
  'office init': made('The office was created.'),
  'office migrate': made('The office has one journal per customer now.'),
  'office copy': copied,
  'office key': ({ name, options }) =>
    `${options['replace'] === true ? 'The key was replaced' : 'The customer has a key'}. To print it, run \`lic office key ${name}\`.`,
  'office admin-secret': ({ name, options }) =>
    options['replace'] === true &&
    `The secret was replaced. To print the new one, run \`lic office admin-secret ${name}\`.`,
  'office update': made('Any updates were recorded. To see them, run `lic customers`.'),
  'office email': officeChanged,
  'office release': officeChanged,
  'office file': ({ options }) => `The license file was issued, and written to ${options['out']}.`,
  'office approve': officeChanged,
  'office revoke': made('The revocation was recorded. To see the list, run `lic customers --revoked`.'),
  'office erase': made('The customer was erased. Their short name remains in license ids, git history and backups.'),
  'office import': madeWith(
    ['yes'],
    'The customers were imported. To see them, run `lic customers`. Any new keys are in the file of --new-keys, or in NAME-new-keys.csv.',
  ),
  'office export': 'reads',
  'office serve': 'serves',
  'office hosting-secret': 'reads',
  'office shop-token': made(
    "The shop's token was replaced, so the previous one no longer works, and the new one is lost. To get another, rerun the command.",
  ),
  'office orders': ({ name, options }) => {
    if (options['accept'] !== undefined) return `The order was accepted. ${secretsOfSale(name)}`;
    return options['dismiss'] !== undefined && 'The order was dismissed.';
  },
  'office catalog': madeWith(['replace'], 'The catalog was replaced.'),
  'office staff add': ({ name }) =>
    `${name} was added, and any earlier token for ${name} no longer works, but the new token is lost. To get another, rerun the command. If you have replaced your own token, run it on the office's directory.`,
  'office staff list': 'reads',
  'office staff remove': officeChanged,
  'office changes': 'reads',
  'hosting serve': 'serves',
  'hosting recover': poolChanged,
  'hosting time': ({ args }) => args[0] !== undefined && 'The change was made. To see it, run `lic hosting time`.',
  'hosting unknown': 'reads',
  'hosting close': poolChanged,
  'hosting reopen': poolChanged,
  'hosting erase': poolChanged,
  'hosting copy': copied,
  setup: made('The changes were made. To see the state of the servers, run `lic status`.'),
  init: ({ options }) =>
    `The configuration was written. To check it, run \`lic serve --check -c ${quoted(String(options['config']))}\`.`,
  schema: 'reads',
  'site add': made("The vendor's server was configured. To see its state, run `lic status --all`."),
  'site protect': made('The configurations are private.'),
  'service install': made('The service is installed and running.'),
  'service uninstall': made('The service is no longer installed.'),
  serve: madeWith(['reread'], 'The server reloaded its configuration.'),
  triad: 'serves',
  'test-server': 'serves',
  status: 'reads',
  lmstat: 'reads',
  checkout: 'holds',
  run: 'holds',
  'stop-job': made('The job was stopped.'),
  book: 'holds',
  agent: 'serves',
  'agent status': 'reads',
  borrow: ({ args, options }) =>
    args[0] !== undefined &&
    options['present'] !== true &&
    `The seats were borrowed, and saved ${options['file'] === undefined ? 'on this machine. To list them, run `lic borrow`' : `to ${options['file']}`}.`,
  return: made('The borrowed seats were returned.'),
  consume: made("The units were consumed, so don't repeat the command."),
  'slurm loop': 'serves',
  'slurm prolog': made("The job's seats were booked."),
  'slurm task-prolog': 'reads',
  'slurm epilog': made("The job's seats were released."),
  report: 'reads',
  'report curve': 'reads',
  'report estimate': 'reads',
  'report verify': 'reads',
  'report export': 'reads',
  'report read': 'reads',
  console: 'serves',
  drain: serversChanged,
  undrain: serversChanged,
  transfer: serversChanged,
  'license add': licensesChanged,
  'license pull': made('Any new license file was loaded. To see the active licenses, run `lic license list`.'),
  'license admit': licensesChanged,
  'license list': 'reads',
  'license get': 'reads',
  'license remove': licensesChanged,
  reload: licensesChanged,
  revoke: grantsRevoked,
  remove: grantsRevoked,
  name: ({ args, options }) =>
    (args[1] ?? options['free']) !== undefined && 'The change was made. To see the named seats, run `lic name`.',
  'admin add': ({ name, options }) =>
    (options['out'] ?? options['secretFile']) === undefined
      ? `The administrator ${name} was added, but the new secret is lost. To replace it, rerun the command with -o FILE. Any earlier secret for ${name} no longer works, so use another administrator's secret or a server's admin token.`
      : `The administrator ${name} was added, and the secret is in ${options['out'] ?? options['secretFile']}.`,
  'admin list': 'reads',
  'admin remove': ({ name }) => `The administrator ${name} was removed.`,
  'admin sign-out': ({ name }) => `${name} was signed out.`,
  login: made('You are signed in.'),
  logout: made('You are signed out.'),
  acknowledge: made('The change was made. To see the notices, run `lic status`.'),
  'alerts test': made('The test alerts were sent.'),
  'policy check': 'reads',
  'policy apply': made('The policy was applied. To see it, run `lic policy show`.'),
  'policy show': 'reads',
  'policy explain': 'reads',
  'directory show': 'reads',
  'directory sync': made('The groups were synced. To see them, run `lic directory show`.'),
  'directory read': 'reads',
  explain: 'reads',
  time: ({ args, options }) =>
    (args[0] === 'accept' || options['yes'] === true) &&
    `The time was ${args[0] === 'accept' ? 'accepted' : 'reset'}. To see it, run \`lic time\`.`,
  repair: serversChanged,
  form: serversChanged,
  recover: serversChanged,
  backup: ({ name }) => `The backup was written to ${name}.`,
  restore: ({ options }) =>
    options['check'] !== true &&
    'The backup was restored. Do not restore any other server. Start this one first, and then run `lic status`.',
  'user add': ({ name, options }) =>
    options['out'] === undefined
      ? `A key was issued for ${name}, but it is lost. To replace it, rerun the command with --replace -o FILE.`
      : `Any new keys were issued, and are in ${options['out']}.`,
  'user list': 'reads',
  'user remove': made('The change was made. To see who still has a key, run `lic user list`.'),
  'user require': made('The change was made.'),
};

/** The words that select a command, such as "admin add". */
export function wordsOf(command: CommandUnknownOpts): string {
  return command.parent === null ? '' : `${wordsOf(command.parent)} ${command.name()}`.trimStart();
}

/** Whether the output of this command is a log, whose loss is no failure. */
export function printsLog(command: CommandUnknownOpts): boolean {
  return commandEffects[wordsOf(command)] === 'serves';
}

/** What to tell a user about a command that has ended with this exit code, and whose output is lost. */
export function changeMadeBy(command: CommandUnknownOpts, exitCode: number): string | undefined {
  const effect = commandEffects[wordsOf(command)];
  const { processedArgs: args } = command;
  const options = command.opts() as Invocation['options'];
  if (options['dryRun'] === true) return undefined;
  if (effect === 'reads' && options['out'] !== undefined && exitCode === 0) return `${options['out']} was written.`;
  if (typeof effect !== 'function') return undefined;
  const change = effect({ name: quoted(String(args[0])), args, options });
  if (change === false) return undefined;
  return exitCode === 0 ? change : 'The command also failed, or made only some of its changes.';
}
