import { readdir } from 'node:fs/promises';
import { join, parse } from 'node:path';
import { fileKinds } from '@lic/common/src/files/file-kinds.ts';
import { readBytes, subjectOf } from '@lic/common/src/files/read-file.ts';
import { asInvoker } from '@lic/common/src/system/as-owner.ts';
import { decodeSheet } from '@lic/http-api/internal';
import { errorCode, errorMessage, LicError } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { writeSecretFile } from '@lic/runtime/internal/files';
import { type CsvCell, spreadsheetOf } from '@lic/text/internal/csv';
import type { NewKey } from '@lic/vendor/internal';

const header = ['customer', 'name_in_file', 'licensee', 'email', 'old_key', 'new_key', 'issued_at', 'has_ended'];
const licenseKeys = /\w{5}(?:-\w{5}){4}/g;

/** The path of the new keys beside the file that is imported. A pipe has no directory. */
export function defaultNewKeysPath(importPath: string): string {
  if (/^\/(?:dev\/(?:stdin|fd\/)|proc\/)/.test(importPath)) return 'new-keys.csv';
  const { dir, name } = parse(importPath);
  return join(dir, `${name}-new-keys.csv`);
}

/**
 * The file from which a vendor mails new keys. An earlier file may not have been mailed yet, so it is never replaced:
 * the keys that `keys.csv` lacks go into `keys-2.csv`, and so on.
 */
export class NewKeysFile {
  readonly path: string;
  readonly #earlierKeys: ReadonlySet<string>;

  private constructor(path: string, earlierKeys: ReadonlySet<string>) {
    this.path = path;
    this.#earlierKeys = earlierKeys;
  }

  /** Reads the earlier files of this name, and chooses the first path that has nothing to lose. */
  static async at(wanted: string): Promise<NewKeysFile> {
    const { dir, name, ext } = parse(wanted);
    const nameOf = (number: number): string => (number === 1 ? name + ext : `${name}-${number}${ext}`);
    const isEarlier = (one: string): boolean =>
      one === nameOf(1) || one === nameOf(Number(/-(\d+)$/.exec(parse(one).name)?.[1] ?? 1));
    const names = await asInvoker(() => readdir(dir || '.')).catch((error: unknown) => {
      throw unwritable(wanted, error);
    });
    const texts = new Map<string, string>();
    for (const one of names.filter(isEarlier)) texts.set(one, await textOf(join(dir, one)));
    // A name in another case is the same file on Windows and macOS.
    const taken = new Set(names.filter((one) => !isReserved(texts.get(one))).map((one) => one.toLowerCase()));
    let number = 1;
    while (taken.has(nameOf(number).toLowerCase())) number++;
    const earlierKeys = [...texts.values()].flatMap((text) => text.match(licenseKeys) ?? []);
    return new NewKeysFile(join(dir, nameOf(number)), new Set(earlierKeys));
  }

  /** Writes only the header, so that a path that can't be used fails before any key is replaced. */
  reserve(): Promise<void> {
    return this.#write([]);
  }

  /** Writes those keys that no earlier file has, and returns them. Without any, it writes nothing. */
  async add(keys: readonly NewKey[]): Promise<NewKey[]> {
    const missing = keys.filter(({ newKey }) => !this.#earlierKeys.has(newKey));
    if (missing.length > 0) await this.#write(missing);
    return missing;
  }

  async #write(keys: readonly NewKey[]): Promise<void> {
    const text = spreadsheetOf([header, ...keys.map(cellsOf)]);
    await asInvoker(() => writeSecretFile(this.path, text, runtime)).catch((error: unknown) => {
      throw unwritable(this.path, error);
    });
  }
}

function unwritable(path: string, cause: unknown): LicError {
  const hint = 'No key is lost. Repeat the command with --new-keys and another path.';
  const message = `The new keys can't be written to ${path}: ${errorMessage(cause)}\n  Hint: ${hint}`;
  return new LicError(errorCode(cause), message, { cause });
}

async function textOf(path: string): Promise<string> {
  const bytes = await asInvoker(() => readBytes(path, fileKinds.customers));
  return (await decodeSheet(bytes, subjectOf(path, fileKinds.customers))).text;
}

function isReserved(text: string | undefined): boolean {
  return text?.trim() === header.join(',');
}

function cellsOf({ customer, nameInFile, licensee, email = '', oldKey = '', ...key }: NewKey): CsvCell[] {
  const texts = [customer, nameInFile, licensee, email, oldKey].map((verbatim) => ({ verbatim }));
  return [...texts, key.newKey, key.issuedAt, key.hasEnded ? 'yes' : ''];
}
