import { readFileSync } from 'node:fs';
import { originalCommandLine } from '@lic/common/src/system/command-line-secrets.ts';

// Node decodes its arguments and environment as UTF-8, and replaces every invalid byte. Linux keeps the originals.

const replacement = '\uFFFD';

/** The strings of a file in `/proc/self`, or none if it can't be read. */
export function ownStrings(file: 'cmdline' | 'environ'): readonly Buffer[] {
  try {
    const bytes = file === 'cmdline' ? originalCommandLine() : readFileSync('/proc/self/environ');
    const strings = (bytes?.toString('latin1') ?? '').split('\0').slice(0, -1);
    return strings.map((text) => Buffer.from(text, 'latin1'));
  } catch {
    return [];
  }
}

/** Whether Node may have replaced bytes of this text. */
export const hasReplacement = (text: string): boolean => text.includes(replacement);

/** The bytes of `command`, which ends the command line `originals`. Different bytes can decode to the same text. */
export function originalArguments(command: readonly string[], originals: readonly Buffer[]): readonly Buffer[] {
  let end = originals.length;
  const restore = (text: string): Buffer => {
    let at = end - 1;
    while (at >= 0 && originals[at]?.toString() !== text) at--;
    if (at >= 0) end = at;
    return originals[at] ?? Buffer.from(text);
  };
  return command.toReversed().map(restore).reverse();
}

/** `env` as `NAME=value` entries, with the bytes and the order of `originals` for the variables that are unchanged. */
export function originalEnvironment(env: NodeJS.ProcessEnv, originals: readonly Buffer[]): readonly Buffer[] {
  const added = new Map(Object.entries(env));
  const entries: Buffer[] = [];
  for (const original of originals) {
    const text = original.toString();
    const nameEnd = text.indexOf('=');
    if (nameEnd < 1) continue;
    const name = text.slice(0, nameEnd);
    const value = added.get(name);
    added.delete(name);
    // `process.env` hides names that are not UTF-8 and, in some versions of Node, numbers.
    const isHidden = value === undefined && (hasReplacement(name) || /^\d+$/.test(name));
    if (isHidden || value === text.slice(nameEnd + 1)) entries.push(original);
    else if (value !== undefined) entries.push(Buffer.from(`${name}=${value}`));
  }
  for (const [name, value] of added) if (value !== undefined) entries.push(Buffer.from(`${name}=${value}`));
  return entries;
}

/** Names the arguments and variables that lose bytes when they are passed as text. It never shows a value. */
export function changedByDecoding(command: readonly string[], env: NodeJS.ProcessEnv): readonly string[] {
  const originals = ownStrings('environ');
  const variables = originals.length > 0 ? originals : originalEnvironment(env, []);
  // Without the originals, a replacement character is taken for a replaced byte.
  const isChanged = (bytes: Buffer, isOriginal: boolean): boolean =>
    isOriginal ? !Buffer.from(bytes.toString()).equals(bytes) : hasReplacement(bytes.toString());
  const commandLine = ownStrings('cmdline');
  return [
    ...originalArguments(command, commandLine).flatMap((bytes, index) =>
      isChanged(bytes, commandLine.includes(bytes)) ? [index === 0 ? "the program's name" : `argument ${index}`] : [],
    ),
    ...variables
      .filter((bytes) => isChanged(bytes, originals.length > 0))
      .map((bytes) => `the variable ${bytes.toString().split('=', 1)[0]}`),
  ];
}
