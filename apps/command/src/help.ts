import type { Command, CommandUnknownOpts } from '@commander-js/extra-typings';
import { writeOut } from '@lic/common/src/output/print.ts';
import { commandGroups, commonCommands } from './command-groups.ts';

const usage = 'Usage: lic [-h | --help] [-V | --version] COMMAND ...';

/** Adds `lic help`, and groups `lic --help` by task. Call it last: commands added later would inherit that layout. */
export function addHelp(program: Command): void {
  program
    .command('help [command...]')
    .description("list the common commands, or show a command's options")
    .option('-a, --all', 'list all commands')
    .allowUnknownOption()
    .action(async ([name, ...words], { all }) => {
      if (name === undefined) return writeOut(all ? allCommands(program) : firstScreen(program));
      const command = subcommand(program, name);
      // Commander reports the unknown command, and suggests a similar one.
      if (command === undefined) await program.parseAsync(['--', name], { from: 'user' });
      else words.reduce((parent, word) => subcommand(parent, word) ?? parent, command).outputHelp();
    });
  program.configureHelp({ formatHelp: () => firstScreen(program) });
}

function subcommand(parent: CommandUnknownOpts, name: string): CommandUnknownOpts | undefined {
  return parent.commands.find((command) => command.name() === name);
}

function firstScreen(program: Command): string {
  const common = groupTexts(Object.entries(commonCommands)).join('\n');
  return `${program.description()}\n${usage}\n\n${common}\n\nAll commands: lic help --all. Options: lic help COMMAND.\n`;
}

function allCommands(program: Command): string {
  const groups = Object.entries(commandGroups).map(([heading, group]): Group => [heading, Object.keys(group)]);
  return [`${program.description()}\n${usage}`, ...groupTexts(groups), 'Options: lic help COMMAND.\n'].join('\n\n');
}

type Group = readonly [heading: string, names: readonly string[]];

function groupTexts(groups: readonly Group[]): readonly string[] {
  const summaries = new Map(Object.values(commandGroups).flatMap((group) => Object.entries<string>(group)));
  const width = Math.max(...groups.flatMap(([, names]) => names).map(({ length }) => length));
  const lineOf = (name: string): string => `  ${name.padEnd(width)}  ${summaries.get(name)}`;
  return groups.map(([heading, names]) => [`${heading}:`, ...names.map(lineOf)].join('\n'));
}
