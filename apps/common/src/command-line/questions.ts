import { createInterface, type Interface } from 'node:readline';
import { isLicError, LicError } from '@lic/interfaces';
import type { Keyboard } from '../keys/passphrase.ts';
import { plain, printError } from '../output/print.ts';
import { homeDirectory } from '../system/own-user.ts';
import { usageError } from '../system/usage-error.ts';

/** A value that is given by an option, or else typed. */
export interface Question<Value> {
  readonly text: string;
  /** The option with its argument, for errors. */
  readonly option: string;
  readonly given: string | undefined;
  readonly byDefault?: string | undefined;
  /** At a terminal, the default is only offered, even if nothing else has been asked. */
  readonly isAlwaysAsked?: boolean;
  /** Throws a `LicError` for an answer that can't be used. */
  readonly read: (answer: string) => Promise<Value> | Value;
}

/**
 * Prompts at a terminal for the values that the options don't give. If the command line has all required options,
 * nothing is asked.
 */
export class Questions implements Disposable {
  readonly #keyboard: Keyboard;
  #terminal: { readonly lines: Interface; readonly typed: AsyncIterator<string> } | undefined;
  #hasEnded = false;

  constructor(keyboard: Keyboard) {
    this.#keyboard = keyboard;
  }

  /** Asks again until the answer can be used. Throws `USAGE` if there is no terminal, and `INTERRUPTED`. */
  async ask<Value>({ text, option, given, byDefault, isAlwaysAsked, read }: Question<Value>): Promise<Value> {
    const isAsking = this.#terminal !== undefined || (isAlwaysAsked === true && this.#keyboard.isTTY === true);
    const known = given ?? (isAsking ? undefined : byDefault);
    if (known !== undefined) return read(known);
    if (this.#keyboard.isTTY !== true)
      throw usageError(`${option} is missing, and there is no terminal to prompt for it.`);
    for (;;) {
      const answer =
        (await this.#line(byDefault === undefined ? `${text}: ` : `${text} [${byDefault}]: `)) || byDefault;
      try {
        if (answer !== undefined) return await read(answer);
      } catch (error) {
        if (!isLicError(error)) throw error;
        for (const line of error.message.split('\n')) printError(`  ${plain(line)}`);
      }
    }
  }

  /** Asks a question that only "y" or "yes" confirms. Throws `INTERRUPTED`. */
  async confirm(text: string): Promise<boolean> {
    return /^y(es)?$/i.test(await this.#line(`${text} [y/N] `));
  }

  [Symbol.dispose](): void {
    this.#terminal?.lines.close();
  }

  async #line(prompt: string): Promise<string> {
    if (this.#terminal === undefined) {
      const lines = createInterface({ input: this.#keyboard, output: process.stderr });
      lines.once('close', () => {
        this.#hasEnded = true;
      });
      // The iterator keeps lines that are pasted before they are asked for.
      this.#terminal = { lines, typed: lines[Symbol.asyncIterator]() };
    }
    const { lines, typed } = this.#terminal;
    lines.setPrompt(plain(prompt));
    // After Ctrl-D, lines that were typed ahead remain, but newer versions of Node refuse to prompt.
    if (this.#hasEnded) process.stderr.write(plain(prompt));
    else lines.prompt();
    const next = await typed.next();
    if (next.done === true) throw new LicError('INTERRUPTED', 'No answer was entered, so nothing was written.');
    return asShellReads(next.value.trim());
  }
}

/** People type paths as in a shell, and a terminal quotes a file that is dropped on it. */
const asShellReads = (answer: string): string =>
  answer.replace(/^(['"])(.*)\1$/, '$2').replace(/^~(?=\/)/, () => homeDirectory() ?? '~');
