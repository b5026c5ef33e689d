import { appendFile, copyFile, link, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { makeDirectory } from '@lic/common/src/files/make-directory.ts';
import type { AddedLine } from '@lic/core';

/** Writes a generated usage record into an empty directory, in the files that a server would have written. */
export class RecordWriter {
  readonly #directory: string;
  #file = '';

  constructor(directory: string) {
    this.#directory = directory;
  }

  async append(lines: readonly AddedLine[]): Promise<void> {
    const texts = new Map<string, string>();
    for (const { line, file = this.#file } of lines) {
      this.#file = file;
      texts.set(file, `${texts.get(file) ?? ''}${line}\n`);
    }
    await makeDirectory(this.#directory);
    for (const [file, text] of texts) await appendFile(join(this.#directory, file), text, { mode: 0o600 });
  }

  /** Gives another server the same record. Finished files never change, so they are hard links where possible. */
  async copyTo(directory: string): Promise<void> {
    await makeDirectory(directory);
    for (const file of await readdir(this.#directory)) {
      const [from, to] = [join(this.#directory, file), join(directory, file)];
      await (file === this.#file ? copyFile(from, to) : link(from, to).catch(() => copyFile(from, to)));
    }
  }
}
