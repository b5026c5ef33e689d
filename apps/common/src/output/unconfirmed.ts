import { print, printError } from './print.ts';

/** Prints what a command would do with `--yes`, and returns its exit code. */
export function printUnconfirmed(
  consequences: readonly string[],
  { json }: { readonly json?: boolean | undefined },
): number {
  if (json === true) print(JSON.stringify({ ok: false, code: 'NOT_CONFIRMED', consequences }));
  else {
    for (const consequence of consequences) print(consequence);
    printError('\nNothing was changed. To proceed, rerun the command with --yes.');
  }
  return 2;
}
