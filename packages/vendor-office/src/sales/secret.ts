import { createHmac, timingSafeEqual } from 'node:crypto';
import { existsSync } from 'node:fs';
import { appendFile } from 'node:fs/promises';
import { join } from 'node:path';
import { LicError } from '@lic/interfaces';
import { replaceDurably } from '../journal/durable-files.ts';
import { readBytes } from '../journal/journal-files.ts';
import type { OfficeDirectory } from '../journal/office-directory.ts';
import { licenseKeyOf } from './license-key.ts';

/**
 * The name of the office's secret file, from which license keys and tokens are derived.
 *
 * Git ignores the file, so back it up separately.
 */
export const secretName = 'office.secret';
/** The secret's fingerprint. Git has it, so a clone knows that there is a secret, and makes no second one. */
const fingerprintName = `${secretName}.id`;

/** An office's secret, which derives license keys and authenticates tokens. */
export class Secret {
  readonly #text: string;

  private constructor(text: string) {
    this.#text = text;
  }

  /** Whether any copy of this office has ever had a secret. */
  static wasCreated({ path }: OfficeDirectory): boolean {
    return existsSync(join(path, fingerprintName));
  }

  /** Reads the secret, or creates the first. The caller holds the office's lock. Throws `OFFICE_SECRET_MISSING`. */
  static async load(directory: OfficeDirectory): Promise<Secret> {
    const at = (name: string): string => join(directory.path, name);
    const read = (name: string): string => readBytes(at(name)).toString().trim();
    if (!read('.gitignore').split(/\r?\n/).includes(secretName))
      await appendFile(at('.gitignore'), `\n# Derives the license keys. Back it up outside git.\n${secretName}\n`);
    const fingerprint = read(fingerprintName);
    if (fingerprint === '' && !/^[\da-f]{64}$/.test(read(secretName)))
      await replaceDurably(directory, { file: secretName, text: directory.randomHex(32), mode: 0o600 });
    const secret = new Secret(read(secretName));
    const own = secret.#mac('fingerprint').toString('hex', 0, 8);
    if (fingerprint === '') await replaceDurably(directory, { file: fingerprintName, text: own });
    else if (fingerprint !== own)
      throw new LicError(
        'OFFICE_SECRET_MISSING',
        `${at(secretName)} is missing, or is not the secret that ${fingerprintName} names. Git does not have it: copy it from your backup, or from the office that made the first sale.`,
      );
    return secret;
  }

  /** The license key for a nonce of the journal. */
  licenseKey(nonce: string): string {
    return licenseKeyOf(this.#mac(`key ${nonce}`));
  }

  /** Encodes a JSON value as an authenticated token, which anyone can read but nobody can change. */
  seal(value: unknown): string {
    return this.#token(Buffer.from(JSON.stringify(value)).toString('base64url'));
  }

  /** The value of a token, or undefined if this secret has not sealed it. */
  unseal(token: string): unknown {
    const [body = ''] = token.split('.');
    const [given, expected] = [Buffer.from(token), Buffer.from(this.#token(body))];
    if (given.length !== expected.length || !timingSafeEqual(given, expected)) return undefined;
    return JSON.parse(Buffer.from(body, 'base64url').toString());
  }

  #token(body: string): string {
    return `${body}.${this.#mac(`token ${body}`).toString('base64url', 0, 18)}`;
  }

  #mac(text: string): Buffer {
    return createHmac('sha256', this.#text).update(text).digest();
  }
}
