import type { EventEmitter } from 'node:events';
import { Command, type CommandUnknownOpts } from '@commander-js/extra-typings';
import { commandLineOf } from '@lic/common/src/command-line/command-line.ts';
import { optionSet, wholeNumber } from '@lic/common/src/command-line/options.ts';
import { expect, it, vi } from 'vitest';
import { buildProgram } from '../../../program.ts';

const withCount = optionSet((command) => command.option('--count <n>', '', wholeNumber, 1));
const act = async (_file: string, options: { count: number; dryRun?: boolean }): Promise<number> => options.count;

it('loads an action only when its command runs, and passes on its exit code', async () => {
  const [program, setExitCode, load] = [new Command(), vi.fn(), vi.fn(async () => ({ act }))];
  const { addCommand, runs } = commandLineOf(program, setExitCode);
  withCount(addCommand('sign <file>', '')).option('--dry-run').action(runs(load, 'act'));
  expect(load).not.toHaveBeenCalled();
  await program.parseAsync(['sign', 'terms', '--count', '3'], { from: 'user' });
  expect(setExitCode).toHaveBeenCalledWith(3);
});

it('fails the type check if a command and its action differ', () => {
  const { addCommand, runs } = commandLineOf(new Command(), () => {});
  const renamed = async (_file: string, _options: { count: number; preview?: boolean }): Promise<number> => 0;
  const load = async () => ({ act, renamed });
  const command = () => withCount(new Command().argument('<file>'));
  command().option('--dry-run').action(runs(load, 'act'));
  // @ts-expect-error An optional option was renamed in the command.
  command().option('--preview').action(runs(load, 'act'));
  // @ts-expect-error An optional option was renamed in the action.
  command().option('--dry-run').action(runs(load, 'renamed'));
  // @ts-expect-error Only the action has the option.
  command().action(runs(load, 'act'));
  // @ts-expect-error Only the command has the option.
  command().option('--dry-run').option('--yes').action(runs(load, 'act'));
  // @ts-expect-error The option has another type.
  command().option('--dry-run <how>').action(runs(load, 'act'));
  // @ts-expect-error The command has one more argument.
  command().argument('<key>').option('--dry-run').action(runs(load, 'act'));
  // @ts-expect-error The argument may be missing.
  withCount(addCommand('sign [file]', '')).option('--dry-run').action(runs(load, 'act'));
  // @ts-expect-error The module has no such function.
  command().option('--dry-run').action(runs(load, 'missing'));
});

it('names only declared options in conflicts and implies, which have no types', () => {
  const check = (command: CommandUnknownOpts): void => {
    const declared = command.options.map((option) => option.attributeName());
    const named = command.options.flatMap((option): unknown[] => [
      ...Reflect.get(option, 'conflictsWith'),
      ...Object.keys(Reflect.get(option, 'implied') ?? {}),
    ]);
    expect(declared, command.name()).toEqual(expect.arrayContaining(named));
    command.commands.forEach(check);
  };
  check(buildProgram(() => {}));
});

it('keeps both values of each repeated option that takes a list', () => {
  const forgetful: string[] = [];
  const check = (command: CommandUnknownOpts): void => {
    for (const option of command.options) {
      if (!/<list>|\.\.\.>|repeatable|comma-separated/.test(option.flags + option.description)) continue;
      for (const value of ['first=1', 'second=2'])
        (command as unknown as EventEmitter).emit(`option:${option.name()}`, value);
      if (!/first.*second/.test(JSON.stringify(command.getOptionValue(option.attributeName()))))
        forgetful.push(`${command.name()} ${option.flags}`);
    }
    for (const inner of command.commands) check(inner);
  };
  check(buildProgram(() => {}));
  expect(forgetful).toEqual([]);
});
