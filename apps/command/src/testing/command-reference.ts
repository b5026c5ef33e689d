import { Command, type CommandUnknownOpts, type Option } from '@commander-js/extra-typings';
import { withAdminOptions } from '@lic/common/src/command-line/options.ts';
import { buildProgram } from '../program.ts';

/** Options of all administrative commands, which the page explains once. */
export const commonOptions = withAdminOptions(new Command()).options;

/** The table of all commands and the names of their options, for docs/reference/commands.md. `--help` explains them. */
export function commandTable(): string {
  const program = buildProgram(() => {});
  return ['| Command | Purpose | Options |', '|---|---|---|', ...rowsBelow(program, 'lic')].join('\n');
}

function rowsBelow(parent: CommandUnknownOpts, path: string): readonly string[] {
  const common = new Set(commonOptions.map(textOf));
  return parent.commands
    .filter((command) => parent.createHelp().visibleCommands(parent).includes(command))
    .flatMap((command) => {
      const name = `${path} ${command.name()}`;
      const options = command.options
        .filter((option) => !option.hidden && !common.has(textOf(option)))
        .map(({ long }) => `\`${long}\``);
      const purpose = command.summary() || command.description();
      return [`| \`${name}\` | ${purpose} | ${options.join(', ')} |`, ...rowsBelow(command, name)];
    });
}

const textOf = ({ flags, description }: Option): string => `${flags} ${description}`;
