import { createHmac, timingSafeEqual } from 'node:crypto';
import { LicError } from '@lic/interfaces';
import { createSecretFile, keepOutOfGit, readSecretFile } from '../directory/secret-file.ts';
import type { Office } from '../office/office.ts';
import { fingerprintName } from '../store/documents.ts';
import type { OfficeStore } from '../store/office-store.ts';
import { licenseKeyOf } from './license-key.ts';
import { Restores } from './restores.ts';

/** An office's secret, which derives license keys and authenticates tokens. */
export class Secret {
  readonly #text: string;

  private constructor(text: string) {
    this.#text = text;
  }

  /**
   * Reads the secret, or creates the first. It also lets the office notice that it is a copy, before any key is used.
   *
   * @throws `OFFICE_SECRET_MISSING`, or `ORDER_INVALID` if the office is not migrated.
   */
  static async load({ store, secretPath: path }: Office): Promise<Secret> {
    const known = await fingerprintIn(store);
    store.assertMigrated();
    if (path === undefined)
      throw new LicError(
        'OFFICE_SECRET_MISSING',
        `${store.name} does not hold the office's secret. Name its file with --secret or LIC_OFFICE_SECRET.`,
      );
    await keepOutOfGit(path);
    const fingerprint = known || (await store.exclusively(() => Secret.#create(store, path)));
    await new Restores(store).notice();
    const secret = new Secret(readSecretFile(path));
    if (secret.#fingerprint === fingerprint) return secret;
    throw new LicError(
      'OFFICE_SECRET_MISSING',
      `${path} is missing, or is not the secret that ${fingerprintName} names. Neither git nor a database has it: copy it from your backup, or from the office that made the first sale.`,
    );
  }

  /** Gives the office a secret unless it has one by now, and returns the fingerprint. An existing file is adopted. */
  static async #create(store: OfficeStore, path: string): Promise<string> {
    const known = await fingerprintIn(store);
    if (known !== '') return known;
    await new Restores(store).notice({ isNew: true });
    if (readSecretFile(path) === '') await createSecretFile(path, store.randomHex(32), store.runtime);
    const text = readSecretFile(path);
    if (!/^[\da-f]{64}$/.test(text))
      throw new LicError(
        'OFFICE_SECRET_MISSING',
        `${path} is not an office's secret. Name another file, or remove it.`,
      );
    const fingerprint = new Secret(text).#fingerprint;
    await store.write(fingerprintName, `${fingerprint}\n`);
    return fingerprint;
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

  get #fingerprint(): string {
    return this.#mac('fingerprint').toString('hex', 0, 8);
  }

  #token(body: string): string {
    return `${body}.${this.#mac(`token ${body}`).toString('base64url', 0, 18)}`;
  }

  #mac(text: string): Buffer {
    return createHmac('sha256', this.#text).update(text).digest();
  }
}

/** The fingerprint of the office's secret. It is empty if no copy of the office has ever had one. */
async function fingerprintIn(store: OfficeStore): Promise<string> {
  return (await store.read(fingerprintName))?.toString().trim() ?? '';
}
