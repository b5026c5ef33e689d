import { ed25519Scheme } from '#crypto';
import { encodeBase64url } from '../../crypto/base64.ts';
import { parseLicense } from '../../license/parse-license.ts';
import { sampleIdentities, sampleLicense } from '../../license/sample-license.test.data.ts';
import { licenseHash } from '../../license/sign-license.ts';
import { chainRecord, chainStart } from '../chain.ts';
import { type UsageRecord, usageSignedBytes } from '../records.ts';

type KeyPair = (typeof sampleIdentities)[number];

/** Writes a usage record as servers do, for tests: numbers, times and hashes of its own. */
export class SampleRecord {
  readonly lines: string[] = [];
  /** Of the last line. */
  hash = chainStart;
  #n: number;

  /** @param first The number of the first record; where it is not 1, older ones were deleted. */
  constructor(first = 1) {
    this.#n = first - 1;
    if (first > 1) this.hash = 'ab'.repeat(32);
  }

  /** A second later than the record before; `beginsFile` as the first of all always does. */
  add(record: UsageRecord, { beginsFile = this.lines.length === 0 } = {}): this {
    const n = ++this.#n;
    const at = new Date(Date.UTC(2026, 11, 17, 9, 0, n)).toISOString();
    const { line, hash } = chainRecord(this.hash, { n, ...(beginsFile ? { after: this.hash } : {}), at, ...record });
    this.lines.push(line);
    this.hash = hash;
    return this;
  }

  async license(text?: string): Promise<this> {
    const file = text ?? (await sampleLicense());
    return this.add({ kind: 'license', licenseHash: licenseHash(parseLicense(file)), files: [file] });
  }

  /** A grant that is given back. */
  use(user: string, count = 1): this {
    const grant = `g${this.#n + 1}`;
    const seats = { grant, feature: 'compare', version: '12.0', count, user, host: 'ws7' };
    this.add({ kind: 'granted', ...seats, inUse: count, seats: 25 });
    const since = new Date(Date.UTC(2026, 11, 17, 9, 0, this.#n)).toISOString();
    return this.add({ kind: 'ended', ...seats, since, reason: 'checkedIn', inUse: 0, seats: 25 });
  }

  /** Signs all that is there. */
  async sign({ privateKeyPem, publicKey: key }: KeyPair = sampleIdentities[0]!): Promise<this> {
    const content = { signed: this.#n, head: this.hash };
    const signature = encodeBase64url(await ed25519Scheme.sign(privateKeyPem, usageSignedBytes(content)));
    return this.add({ kind: 'signed', ...content, key, signature });
  }
}

/** Renumbers and rehashes the lines from index `from` on, as a forger who knows the format would. */
export function rechained(lines: readonly string[], from: number): readonly string[] {
  let hash = from === 0 ? chainStart : (JSON.parse(lines[from - 1]!) as { hash: string }).hash;
  return lines.map((line, index) => {
    if (index < from) return line;
    const { hash: _, ...record } = JSON.parse(line) as { hash: string };
    const chained = chainRecord(hash, { ...record, n: index + 1 });
    hash = chained.hash;
    return chained.line;
  });
}
