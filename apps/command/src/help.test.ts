import { expect, it } from 'vitest';
import { commonCommands } from './command-groups.ts';
import { buildProgram } from './program.ts';
import { lic } from './testing/lic.ts';

const program = buildProgram(() => {});
const names = program
  .createHelp()
  .visibleCommands(program)
  .map((command) => command.name());
const listed = (help: string): string[] => help.match(/(?<=^ {2})\S+/gm) ?? [];

it('shows the common commands on a screen of 80 by 24, with a line left for the prompt', async () => {
  const { stdout } = await lic('--help');
  expect(listed(stdout)).toEqual(Object.values(commonCommands).flat());
  expect(stdout).toMatch(/For vendors:\n +keygen .*\n +office .*\n +sell .*\n +issue /);
  expect(stdout).toContain('lic help --all');
  expect(stdout).not.toMatch(/.{81}/);
  expect(stdout.trimEnd().split('\n').length).toBeLessThan(24);
  expect(await lic('help')).toMatchObject({ code: 0, stdout });
  expect(await lic()).toMatchObject({ code: 2, stderr: stdout });
});

it('says first what lic is, and shows how to run a server and take a seat', async () => {
  const { stdout } = await lic('--help');
  expect(stdout).toMatch(/^lic is a license server /);
  expect(listed(stdout)).toEqual(expect.arrayContaining(['serve', 'checkout']));
});

it('lists every command in exactly one group with --all', async () => {
  const { stdout } = await lic('help', '--all');
  expect([...listed(stdout), 'help'].sort()).toEqual(names.toSorted());
  expect(stdout).not.toMatch(/.{81}/);
});

it('has the help of every command, and of subcommands', { tags: 'slow' }, async () => {
  for (const name of [...names, 'policy apply'])
    expect(await lic('help', ...name.split(' '))).toMatchObject({
      code: 0,
      stdout: expect.stringContaining(`Usage: lic ${name} `),
    });
});

it.each(['inspetc', 'help inspetc'])('suggests a command that the first screen omits for lic %s', async (line) => {
  expect(await lic(...line.split(' '))).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('Did you mean inspect?'),
  });
});
