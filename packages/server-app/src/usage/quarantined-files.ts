import { sha256Hex } from '@lic/core';
import type { FileSystem } from '@lic/interfaces';
import { type Notice, notice } from '@lic/protocol';
import { copyPart, digestOf } from './record-file.ts';
import { replaceSmallFile } from './small-file.ts';

const quarantinePrefix = 'aside-';
const lostPrefix = 'lost-';
/** How many digits of the content hash a file name has. */
const digestChars = 12;
/** The most names of files in a notice. */
const shownMax = 3;

/**
 * The quarantined files of a usage directory. They hold what was taken out of the record (`aside-*`), or name what is
 * missing from it (`lost-*`). Each file is reported until an administrator moves it away. A copy has the hash of its
 * content in its name, so a repeated step creates no second file, and no copy replaces another.
 */
export class QuarantinedFiles {
  readonly #fileSystem: FileSystem;
  readonly #path: string;
  #names: readonly string[] = [];

  constructor(fileSystem: FileSystem, path: string) {
    this.#fileSystem = fileSystem;
    this.#path = path;
  }

  /** As of the last {@link QuarantinedFiles.refresh}. */
  get names(): readonly string[] {
    return this.#names;
  }

  async refresh(): Promise<void> {
    const names = await this.#fileSystem.list(this.#path);
    this.#names = names.filter(isQuarantined).sort();
  }

  /** Takes a file out of the record. */
  async move(name: string): Promise<void> {
    const from = `${this.#path}/${name}`;
    await this.#moveAs(from, quarantineName((await digestOf(this.#fileSystem, from)).digest, name));
  }

  /** Keeps a durable copy of a file that is about to be shortened. */
  async copy(name: string): Promise<void> {
    const [from, to] = [`${this.#path}/${name}`, `${this.#path}/unfinished.tmp`];
    const { digest, bytes } = await digestOf(this.#fileSystem, from);
    await copyPart(this.#fileSystem, { from, to, bytes }).catch(async (error: unknown) => {
      await this.#fileSystem.remove(to).catch(() => {});
      throw error;
    });
    await this.#moveAs(to, quarantineName(digest, name));
  }

  /** Keeps lines that are not valid records. */
  async keepDamaged(lines: readonly string[]): Promise<void> {
    const text = `${lines.join('\n')}\n`;
    await this.#write(quarantineName(sha256Hex(text), 'damaged.jsonl'), text);
  }

  /** Notes that no server has these records. */
  async noteLost(first: number, last: number): Promise<void> {
    await this.#write(`${lostPrefix}${first}-to-${last}.txt`, `No server had usage records ${first} to ${last}.\n`);
  }

  notices(): readonly Notice[] {
    const [aside = '', lost = ''] = [quarantinePrefix, lostPrefix].map((prefix) =>
      listed(this.#names.filter((name) => name.startsWith(prefix))),
    );
    return [
      aside !== '' && notice('USAGE_SET_ASIDE', `Damaged or inconsistent usage records were moved to ${aside}.`),
      lost !== '' &&
        notice('USAGE_LOST', `The usage record has a gap that could not be filled from any other server. See ${lost}.`),
    ].filter((one) => one !== false);
  }

  async #moveAs(from: string, name: string): Promise<void> {
    await this.#fileSystem.rename(from, `${this.#path}/${name}`);
    await this.#fileSystem.syncFolder(this.#path);
    await this.refresh();
  }

  async #write(name: string, text: string): Promise<void> {
    await replaceSmallFile(this.#fileSystem, this.#path, { name, text });
    await this.refresh();
  }
}

/** Whether a file of a usage directory is one of the {@link QuarantinedFiles}. */
export function isQuarantined(name: string): boolean {
  return name.startsWith(quarantinePrefix) || name.startsWith(lostPrefix);
}

const quarantineName = (digest: string, name: string): string =>
  `${quarantinePrefix}${digest.slice(0, digestChars)}-${name}`;

function listed(names: readonly string[]): string {
  const more = names.length > shownMax ? ` and ${names.length - shownMax} more` : '';
  return `${names.slice(0, shownMax).join(', ')}${more}`;
}
