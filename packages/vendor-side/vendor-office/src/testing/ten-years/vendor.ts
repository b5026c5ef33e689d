import { createPrivateKey, sign } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ed25519Scheme, type LicenseSigner } from '@lic/core';
import { runtime } from '@lic/runtime';
import { dayMs } from '@lic/runtime/internal/durations';
import { seededRandom } from '@lic/runtime/internal/virtual';
import type { SeededRandom } from '@lic/testkit';
import type { LicenseRequest } from '../../input/request.ts';
import { Clerk } from './clerk.ts';
import { productNames, termsOf, versionIn } from './model/catalog.ts';
import type { Tally } from './tally.ts';

async function signerOf(seed: string): Promise<LicenseSigner> {
  const { publicKey, privateKeyPem } = await ed25519Scheme.generate(seededRandom(seed).bytes(32));
  const key = createPrivateKey(privateKeyPem);
  return { publicKey, sign: async (bytes) => sign(null, bytes, key) };
}

export const signers = await Promise.all([signerOf('first vendor key'), signerOf('second vendor key')]);

/** A vendor with two clerks, a catalog and a calendar. */
export class Vendor {
  today = Date.UTC(2027, 0, 11) / dayMs;
  /** The number of today's catalog. */
  release = 0;
  readonly tally: Tally;
  readonly clerks: readonly [Clerk, Clerk];
  readonly #path: string;
  readonly #keys: SeededRandom;

  constructor(path: string, tally: Tally, random: SeededRandom) {
    const ids = random.fork('ids');
    const virtual = { ...runtime, now: () => this.today * dayMs, random: (bytes: number) => ids.bytes(bytes) };
    this.clerks = [new Clerk(path, virtual), new Clerk(path, virtual)];
    this.#path = path;
    this.#keys = random.fork('keys');
    this.tally = tally;
    this.publish();
  }

  /** Whether today's catalog lets a single seat run in any number of processes. */
  get isUncounted(): boolean {
    return this.release >= 8;
  }

  /** The request of a new machine. Its key is part of an entry's hash, which decides which side of a fork is newer. */
  async machineAt(host: string): Promise<LicenseRequest> {
    const { publicKey: key } = await ed25519Scheme.generate(this.#keys.bytes(32));
    return { licRequest: 1, servers: [{ address: `tls://${host}:7411`, key }] };
  }

  /** Writes the next catalog. */
  publish(): void {
    this.release++;
    const entries = productNames.map((product) => {
      const version = versionIn(this.release, product);
      const features = termsOf({ product, version }).map((terms) => ({ ...terms, version: String(version) }));
      return [product, { features }] as const;
    });
    const local = this.isUncounted ? { localSeats: 'uncounted' } : {};
    const catalog = { vendor: 'vendor', bindHosts: false, ...local, products: Object.fromEntries(entries) };
    writeFileSync(join(this.#path, 'catalog.yaml'), JSON.stringify(catalog));
  }

  /** Each clerk pulls the other's work. */
  pull(): void {
    const [{ directory: one }, { directory: other }] = this.clerks;
    one.pull(other);
    other.pull(one);
  }
}
