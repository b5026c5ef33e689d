import { createCipheriv, createDecipheriv, createHmac, timingSafeEqual } from 'node:crypto';
import { existsSync } from 'node:fs';
import { LicError } from '@lic/interfaces';
import { writeSecretFile } from '@lic/runtime/internal/files';
import { ignoreSecretAt, keepRulesOutOfStash } from '../directory/ignore-rules.ts';
import { readSecretFile, shownSecretPath } from '../directory/secret-file.ts';
import type { HostingSecret } from '../hosting-protocol/hosting-secret.ts';
import { licenseKeyOf } from '../input/license-key.ts';
import { normalOldKey } from '../input/old-key.ts';
import type { Office } from '../office/office.ts';
import { fingerprintName, folders, replacedTokensName } from '../store/documents.ts';
import type { OfficeStore } from '../store/office-store.ts';
import { Restores } from './restores.ts';

const tagBytes = 16;

/** The beginning of each secret of a first administrator, by which people tell it from a license key. */
export const adminSecretPrefix = 'lic-admin-';

/** An office's secret, which derives license keys, authenticates tokens, and encrypts the states of views. */
export class Secret {
  /** The length of the random nonce that {@link encrypt} needs. */
  static readonly nonceBytes = 12;
  readonly #text: string;

  private constructor(text: string) {
    this.#text = text;
  }

  /**
   * Reads the secret, or creates the first. It also lets the office notice that it is a copy, before any key is used.
   *
   * @throws `OFFICE_SECRET_MISSING`, `SECRET_PATH_UNSAFE`, or `ORDER_INVALID` if the office is not migrated.
   */
  static async load(office: Office): Promise<Secret> {
    const { store } = office;
    const known = await fingerprintIn(store);
    store.assertMigrated();
    const path = secretPathOf(office);
    if (existsSync(path)) await ignoreSecretAt(path);
    if (known === '') await store.exclusively(() => Secret.#create(store, path));
    await new Restores(store).notice();
    return Secret.read(office);
  }

  /** Reads the secret, and writes nothing. Throws `OFFICE_SECRET_MISSING`. */
  static async read(office: Office): Promise<Secret> {
    const path = secretPathOf(office);
    const fingerprint = await fingerprintIn(office.store);
    const secret = new Secret(readSecretFile(path));
    if (secret.#fingerprint === fingerprint) return secret;
    throw new LicError(
      'OFFICE_SECRET_MISSING',
      `${shownSecretPath(path)} is missing, or does not match the fingerprint in ${fingerprintName}. The secret is not stored in git or in a database. Copy it from your backup, or from the office that made the first sale.`,
    );
  }

  /** Gives the office a secret unless it has one by now. An existing file is adopted. */
  static async #create(store: OfficeStore, path: string): Promise<void> {
    if ((await fingerprintIn(store)) !== '') return;
    await new Restores(store).notice({ isNew: await isNewOffice(store) });
    await keepRulesOutOfStash(path);
    if (readSecretFile(path) === '') await writeSecretFile(path, `${store.randomHex(32)}\n`, store.runtime);
    const text = readSecretFile(path);
    if (!/^[\da-f]{64}$/.test(text))
      throw new LicError(
        'OFFICE_SECRET_MISSING',
        `${shownSecretPath(path)} is not an office's secret. Specify a different file, or remove this one.`,
      );
    await store.write(fingerprintName, `${new Secret(text).#fingerprint}\n`);
  }

  /** The fingerprint that an office records for the secret with this text. */
  static fingerprintOf(text: string): string {
    return new Secret(text).#fingerprint;
  }

  /** The license key for a nonce of the journal. */
  licenseKey(nonce: string): string {
    return licenseKeyOf(this.#mac(`key ${nonce}`));
  }

  /** Hashes a key of another system for the journal. Such a key may be short, so a plain hash would reveal it. */
  aliasOf(oldKey: string): string {
    return this.#mac(`alias ${normalOldKey(oldKey)}`).toString('hex', 0, 16);
  }

  /** The label of a hosted server, for the nonce of its customer's first key. */
  label(nonce: string): string {
    return this.#mac(`label ${nonce}`).toString('hex', 0, 10);
  }

  /** The secret of a hosted customer's first administrator, for a nonce of the journal. */
  adminSecret(nonce: string): string {
    return `${adminSecretPrefix}${this.#mac(`administrator ${nonce}`).toString('hex')}`;
  }

  /** The secret of the vendor's hosting processes. It reveals neither this secret nor another generation. */
  hostingSecret(generation: number): HostingSecret {
    return { generation, value: this.#mac(`hosting secret ${generation}`).toString('hex') };
  }

  /** Encodes a JSON value as an authenticated token, which anyone can read but nobody can change. */
  seal(value: unknown, purpose = 'token'): string {
    return this.#token(Buffer.from(JSON.stringify(value)).toString('base64url'), purpose);
  }

  /** The value of a token, or undefined if this secret has not sealed it for this purpose. */
  unseal(token: string, purpose = 'token'): unknown {
    const [body = ''] = token.split('.');
    const [given, expected] = [Buffer.from(token), Buffer.from(this.#token(body, purpose))];
    if (given.length !== expected.length || !timingSafeEqual(given, expected)) return undefined;
    return JSON.parse(Buffer.from(body, 'base64url').toString());
  }

  /** Encodes a JSON value so that nobody else can read or change it. Each purpose has its own key for AES-GCM. */
  encrypt(value: unknown, { purpose, nonce }: { readonly purpose: string; readonly nonce: Uint8Array }): string {
    const cipher = createCipheriv('aes-256-gcm', this.#mac(`cipher ${purpose}`), nonce);
    const body = Buffer.concat([cipher.update(JSON.stringify(value)), cipher.final()]);
    return Buffer.concat([nonce, cipher.getAuthTag(), body]).toString('base64url');
  }

  /** The value of a text, or undefined if this secret has not encrypted it for this purpose. */
  decrypt(text: string, purpose: string): unknown {
    const bytes = Buffer.from(text, 'base64url');
    const bodyAt = Secret.nonceBytes + tagBytes;
    if (bytes.length <= bodyAt) return undefined;
    const nonce = bytes.subarray(0, Secret.nonceBytes);
    const decipher = createDecipheriv('aes-256-gcm', this.#mac(`cipher ${purpose}`), nonce);
    decipher.setAuthTag(bytes.subarray(Secret.nonceBytes, bodyAt));
    try {
      return JSON.parse(Buffer.concat([decipher.update(bytes.subarray(bodyAt)), decipher.final()]).toString());
    } catch {
      // Node reports a wrong tag only by an error without a code.
      return undefined;
    }
  }

  get #fingerprint(): string {
    return this.#mac('fingerprint').toString('hex', 0, 8);
  }

  #token(body: string, purpose: string): string {
    return `${body}.${this.#mac(`${purpose} ${body}`).toString('base64url', 0, 18)}`;
  }

  #mac(text: string): Buffer {
    return createHmac('sha256', this.#text).update(text).digest();
  }
}

function secretPathOf({ store, secretPath }: Office): string {
  if (secretPath !== undefined) return secretPath;
  throw new LicError(
    'OFFICE_SECRET_MISSING',
    `${store.name} does not contain the office's secret. Specify its file with --secret or LIC_OFFICE_SECRET.`,
  );
}

/** The fingerprint of the office's secret. It is empty if no copy of the office has ever had one. */
async function fingerprintIn(store: OfficeStore): Promise<string> {
  return (await store.read(fingerprintName))?.toString().trim() ?? '';
}

/** Whether an office has nothing that a restore could bring back or lose: no secret yet, and no token of its staff or shop. */
export async function isNewOffice(store: OfficeStore): Promise<boolean> {
  if ((await fingerprintIn(store)) !== '' || (await store.list(folders.staff)).length > 0) return false;
  return (await store.read(replacedTokensName)) === undefined;
}
