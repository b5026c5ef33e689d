import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { expect, it } from 'vitest';
import { changeMadeBy, commandEffects, wordsOf } from './command-effects.ts';
import { buildProgram } from './program.ts';
import { lic } from './testing/lic.ts';

const below = (command: CommandUnknownOpts): CommandUnknownOpts[] =>
  command.commands.flatMap((inner) => [inner, ...below(inner)]);
const allCommands = () => below(buildProgram(() => {}));

it('says of every command what it changes', () => {
  // Commander has no public way to tell a group from a command with an action.
  const withAction = allCommands().filter((command) => Reflect.get(command, '_actionHandler') !== null);
  expect(Object.keys(commandEffects).sort()).toEqual(withAction.map(wordsOf).sort());
});

/** Parses a command line without running its action. */
async function changeOf(line: string, exitCode = 0): Promise<string | undefined> {
  const program = buildProgram(() => {});
  let change: string | undefined;
  for (const command of below(program))
    command.action(() => {
      change = changeMadeBy(command, exitCode);
    });
  await program.parseAsync(line.split(' '), { from: 'user' });
  return change;
}

it.each([
  ['admin add ana --role viewer -o ana.secret', 'the secret is in ana.secret'],
  ['user add ana', '--replace -o FILE'],
  ['office key acme --replace', 'The key was replaced. To print it, run `lic office key acme`.'],
  ['office admin-secret acme --replace', 'The secret was replaced'],
  ['restore backup.gz -c lic.yaml --yes', 'Do not restore any other server'],
  ['license add a.lic', 'The change was made'],
  ['borrow cad --for 1h', 'were borrowed, and saved on this machine'],
  ['time accept', 'was accepted'],
  ['time reset --yes', 'was reset'],
  ['name cad ana', 'The change was made'],
  ['name cad --free ana', 'The change was made'],
  ['report export -o all.csv', 'all.csv was written'],
])('names the change of lic %s', async (line, words) => {
  expect(await changeOf(line)).toContain(words);
  expect((await changeOf(line, 1)) ?? '').not.toContain(words);
});

it.each([
  'status',
  'license add a.lic --dry-run',
  'borrow',
  'time',
  'time reset',
  'name cad',
  'office import a.csv',
  'office catalog',
  'office admin-secret acme',
  'borrow cad --present',
  'restore backup.gz --check',
])('claims no change for lic %s', async (line) => expect(await changeOf(line)).toBeUndefined());

it('reports a usage error of every command as JSON, unless the output belongs to a program', async () => {
  for (const words of allCommands().map(wordsOf)) {
    if (words === 'help') continue;
    const { code, stdout, stderr } = await lic(...words.split(' '), '--json', '--no-such-option');
    expect(stderr, words).toContain('error: ');
    if (words === 'run' || words === 'book') expect(stdout).toBe('');
    else expect([code, JSON.parse(stdout)], words).toMatchObject([2, { ok: false, code: 'USAGE' }]);
  }
});
