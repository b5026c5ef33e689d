import { createInterface } from 'node:readline';
import { Writable } from 'node:stream';
import { LicError } from '@lic/interfaces';
import { writeError } from '../output/print.ts';
import { usageError } from '../system/usage-error.ts';

/** Where a passphrase is typed. */
export type Keyboard = NodeJS.ReadableStream & { readonly isTTY?: boolean };

/**
 * The passphrase of a key, from `LIC_KEY_PASSPHRASE` or else from a prompt. Throws `KEY_PASSPHRASE` if there is no
 * terminal.
 */
export async function passphraseFor(path: string, keyboard: Keyboard = process.stdin): Promise<string> {
  return passphraseGiven(keyboard) ?? askFor(`Passphrase of ${path}: `, keyboard);
}

/** As {@link passphraseFor}, for a new key: it is typed twice, and may not be empty. */
export async function newPassphrase(keyboard: Keyboard = process.stdin): Promise<string> {
  const given = passphraseGiven(keyboard);
  if (given !== undefined) return given;
  const typed = await askFor('Passphrase for the private key: ', keyboard);
  if (typed === '') throw usageError('The passphrase must not be empty.', 'KEY_PASSPHRASE');
  if ((await askFor('Repeat the passphrase: ', keyboard)) === typed) return typed;
  throw usageError('The passphrases do not match. No key was created.', 'KEY_PASSPHRASE');
}

function passphraseGiven({ isTTY = false }: Keyboard): string | undefined {
  const given = process.env['LIC_KEY_PASSPHRASE'];
  if (given !== undefined && given !== '') return given;
  if (isTTY) return undefined;
  throw usageError(
    'The private key needs a passphrase, but there is no terminal to prompt for it. Set LIC_KEY_PASSPHRASE.',
    'KEY_PASSPHRASE',
  );
}

/** Reads one line without echoing it. */
export function askFor(question: string, keyboard: Keyboard, what = 'passphrase'): Promise<string> {
  const nowhere = new Writable({ write: (_chunk, _encoding, done) => done() });
  const lines = createInterface({ input: keyboard, output: nowhere, terminal: true, historySize: 0 });
  writeError(question);
  return new Promise<string>((resolve, reject) => {
    lines.once('line', resolve);
    // Handles Ctrl-C and Ctrl-D. It has no effect once a line has been read.
    lines.once('close', () => reject(new LicError('INTERRUPTED', `No ${what} was entered.`)));
  }).finally(() => {
    lines.close();
    writeError('\n');
  });
}
