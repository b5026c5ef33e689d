import type { Command, CommandUnknownOpts } from '@commander-js/extra-typings';
import { writeOut } from '../../output/print.ts';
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
      if (name === undefined) return writeOut(all ? allCommands(program) : firstScreen());
      const command = subcommand(program, name);
      // Commander reports the unknown command, and suggests a similar one.
      if (command === undefined) await program.parseAsync(['--', name], { from: 'user' });
      else words.reduce((parent, word) => subcommand(parent, word) ?? parent, command).outputHelp();
    });
  program.configureHelp({ formatHelp: firstScreen });
}

function subcommand(parent: CommandUnknownOpts, name: string): CommandUnknownOpts | undefined {
  return parent.commands.find((command) => command.name() === name);
}

function firstScreen(): string {
  const common = groupTexts((name) => commonCommands.has(name)).join('\n');
  return `${usage}\n${common}\n\nAll commands: lic help --all. Options: lic help COMMAND.\n`;
}

function allCommands(program: Command): string {
  return [usage, program.description(), ...groupTexts(() => true), 'Options: lic help COMMAND.\n'].join('\n\n');
}

function groupTexts(isShown: (name: string) => boolean): readonly string[] {
  const names = Object.values(commandGroups).flatMap(Object.keys).filter(isShown);
  const width = Math.max(...names.map(({ length }) => length));
  return Object.entries(commandGroups).flatMap(([heading, summaries]) => {
    const lines = Object.entries(summaries)
      .filter(([name]) => isShown(name))
      .map(([name, summary]) => `  ${name.padEnd(width)}  ${summary}`);
    return lines.length === 0 ? [] : [[`${heading}:`, ...lines].join('\n')];
  });
}
