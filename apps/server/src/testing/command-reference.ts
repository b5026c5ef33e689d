import { Command, type CommandUnknownOpts, type Option } from '@commander-js/extra-typings';
import { withAdminOptions } from '../cli/definitions/options.ts';
import { buildProgram } from '../cli/definitions/program.ts';

/** The reference of a verb, for docs/reference/commands.md. */
export interface VerbReference {
  /** `lic policy check`. */
  readonly name: string;
  /** Its options, without {@link commonOptions}, in Markdown; undefined if there are none. */
  readonly options: string | undefined;
  /** The complete section, to be added for a new verb. */
  readonly section: string;
}

/** Options of all administrative verbs, which the page explains once. */
export const commonOptions = withAdminOptions(new Command()).options;

/** An option that this many commands have, with the same description, is described once. */
const sharersMin = 3;

interface Verb {
  readonly name: string;
  readonly command: CommandUnknownOpts;
  /** Without {@link commonOptions}. */
  readonly options: readonly Option[];
}

/** The references of all verbs and their subcommands, and the table of the options that they share. */
export function commandReference(): { readonly verbs: readonly VerbReference[]; readonly sharedOptions: string } {
  const verbs = verbsBelow(
    buildProgram(() => {}),
    'lic',
  );
  const rows = verbs.flatMap(({ options }) => options.map(rowOf));
  const shared = new Set(rows.filter((row) => rows.filter((other) => other === row).length >= sharersMin).sort());
  return { verbs: verbs.map((verb) => referenceOf(verb, shared)), sharedOptions: tableOf([...shared]) };
}

function verbsBelow(parent: CommandUnknownOpts, path: string): readonly Verb[] {
  const common = new Set(commonOptions.map(textOf));
  return parent.commands
    .filter((command) => parent.createHelp().visibleCommands(parent).includes(command))
    .flatMap((command) => {
      const name = `${path} ${command.name()}`;
      const options = command.options.filter((option) => !option.hidden && !common.has(textOf(option)));
      return [{ name, command, options }, ...verbsBelow(command, name)];
    });
}

function referenceOf({ name, command, options: all }: Verb, shared: ReadonlySet<string>): VerbReference {
  const own = all.map(rowOf).filter((row) => !shared.has(row));
  const names = all.filter((option) => shared.has(rowOf(option))).map(({ long }) => `\`${long}\``);
  const parts = [
    ...(own.length === 0 ? [] : [tableOf(own)]),
    ...(names.length === 0 ? [] : [`[Shared options](#shared-options): ${names.join(', ')}.`]),
  ];
  const options = parts.length === 0 ? undefined : parts.join('\n\n');
  const generated = options === undefined ? '' : `\n\n<!-- generated: ${name} -->\n${options}\n<!-- end -->`;
  const section = `### ${name}\n\n\`${name} ${command.usage()}\`: ${command.description()}.${generated}`;
  return { name, options, section };
}

const textOf = ({ flags, description }: Option): string => `${flags} ${description}`;

const tableOf = (rows: readonly string[]): string => ['| Option | Meaning |', '|---|---|', ...rows].join('\n');

function rowOf({ flags, description, mandatory, argChoices, defaultValue, defaultValueDescription }: Option): string {
  const standard = defaultValueDescription ?? (defaultValue === undefined ? undefined : `\`${String(defaultValue)}\``);
  const facts = [
    ...(mandatory ? ['required'] : []),
    ...(argChoices === undefined ? [] : [argChoices.map((choice) => `\`${choice}\``).join(', ')]),
    ...(standard === undefined ? [] : [`default: ${standard}`]),
  ];
  return `| \`${flags}\` | ${[description, ...facts].join('; ')} |`;
}
