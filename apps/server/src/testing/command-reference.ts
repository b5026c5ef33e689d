import { Command, type CommandUnknownOpts, type Option } from '@commander-js/extra-typings';
import { withAdminOptions } from '../cli/definitions/options.ts';
import { buildProgram } from '../cli/definitions/program.ts';

/** The reference of a verb, for docs/reference/commands.md. */
export interface VerbReference {
  /** `lic policy check`. */
  readonly name: string;
  /** Its options, without {@link commonOptions}, as a table in Markdown; undefined if there are none. */
  readonly options: string | undefined;
  /** The complete section, to be added for a new verb. */
  readonly section: string;
}

/** Options of all administrative verbs, which the page explains once. */
export const commonOptions = withAdminOptions(new Command()).options;

/** The references of all verbs and their subcommands. */
export function verbReferences(): readonly VerbReference[] {
  const common = new Set(commonOptions.map(textOf));
  const below = (parent: CommandUnknownOpts, path: string): readonly VerbReference[] =>
    parent.commands
      .filter((command) => parent.createHelp().visibleCommands(parent).includes(command))
      .flatMap((command) => {
        const name = `${path} ${command.name()}`;
        const own = command.options.filter((option) => !option.hidden && !common.has(textOf(option)));
        const options = own.length === 0 ? undefined : tableOf(own);
        const table = options === undefined ? '' : `\n\n<!-- generated: ${name} -->\n${options}\n<!-- end -->`;
        const section = `### ${name}\n\n\`${path} ${command.name()} ${command.usage()}\`: ${command.description()}.${table}`;
        return [{ name, options, section }, ...below(command, name)];
      });
  return below(
    buildProgram(() => {}),
    'lic',
  );
}

const textOf = ({ flags, description }: Option): string => `${flags} ${description}`;

function tableOf(options: readonly Option[]): string {
  const rows = options.map((option) => {
    const { flags, description, mandatory, argChoices, defaultValue, defaultValueDescription } = option;
    const standard =
      defaultValueDescription ?? (defaultValue === undefined ? undefined : `\`${String(defaultValue)}\``);
    const facts = [
      ...(mandatory ? ['required'] : []),
      ...(argChoices === undefined ? [] : [argChoices.map((choice) => `\`${choice}\``).join(', ')]),
      ...(standard === undefined ? [] : [`default: ${standard}`]),
    ];
    return `| \`${flags}\` | ${[description, ...facts].join('; ')} |`;
  });
  return ['| Option | Meaning |', '|---|---|', ...rows].join('\n');
}
