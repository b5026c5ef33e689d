import type { CommandUnknownOpts } from '@commander-js/extra-typings';

/** The placeholders of arguments and options whose values are compared with what clients report. */
const placeholder = /[<[](user|host|display|project)[>\]]/;

/** Warnings about the names on a command line that can hardly be meant. */
export async function doubtsAboutNames(command: CommandUnknownOpts): Promise<readonly string[]> {
  const values: readonly (readonly [usage: string, value: unknown])[] = [
    ...command.registeredArguments.map((argument, at) => [`<${argument.name()}>`, command.args[at]] as const),
    ...command.options.map((option) => [option.flags, command.getOptionValue(option.attributeName())] as const),
  ];
  const names = values.flatMap(([usage, name]) => {
    const of = placeholder.exec(usage)?.[1];
    return of !== undefined && typeof name === 'string' ? { of, name } : [];
  });
  if (names.length === 0) return [];
  const { doubtAbout } = await import('@lic/core/internal/policy');
  return names.flatMap(({ of, name }) => doubtAbout(name, { of }) ?? []);
}
