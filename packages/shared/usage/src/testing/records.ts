import { appendFile } from 'node:fs/promises';
import type { LicenseFeature } from '@lic/core';
import { beginsUsageFile, chainRecord, chainStart, usageFileName } from '@lic/core/internal';
import { hourMs } from '@lic/runtime/internal/durations';
import type { UnchainedRecord } from '../records/mask.ts';

/** Hours count from 20 October 2026, UTC. On the 25th, Berlin sets its clocks back. */
export const msAt = (hour: number): number => Date.UTC(2026, 9, 20) + Math.round(hour * hourMs);
export const timeAt = (hour: number): string => new Date(msAt(hour)).toISOString();

type Feature = Omit<LicenseFeature, 'version'> & { readonly version?: string };

/** A license file with these features. Figures don't verify its signature. */
export function licenseOf(...features: readonly Feature[]): string {
  const key = 'ed25519:gTl3Dqh9F19Wo1Rmw0x-zMuNipG07jeiXfYPW4_Js5Q';
  return JSON.stringify({
    ...{ lic: 1, id: 'one', issuedAt: timeAt(0), vendor: 'acme', licensee: 'Example' },
    servers: [{ rank: 1, name: 'only', address: 'tcp://localhost:7411', key }],
    features: features.map((feature) => ({ version: '1', ...feature })),
    signature: { alg: 'Ed25519', keyId: '0'.repeat(16), value: 'A'.repeat(86) },
  });
}

/** Collects records for a test. It gives grants their ids and counts, and keeps the records in order of time. */
export class Story {
  readonly #events: { readonly hour: number; readonly fields: object }[] = [];

  add(hour: number, kind: UnchainedRecord['kind'], fields: object = {}): this {
    this.#events.push({ hour, fields: { kind, ...fields } });
    return this;
  }

  license(hour: number, ...features: readonly Feature[]): this {
    return this.add(hour, 'license', { licenseHash: '', files: [licenseOf(...features)] });
  }

  /** A grant from one hour to another. `kinds` are those of its first and last record. */
  hold([from, to]: readonly [number, number?], user: string, feature: string, more: Held = {}): this {
    const { kinds: [first, last] = ['granted', 'ended'], ...fields } = more;
    const seats = { grant: `g${this.#events.length}`, feature, version: '1', count: 1, user, host: 'desk', ...fields };
    this.add(from, first, seats);
    return to === undefined ? this : this.add(to, last, { ...seats, since: timeAt(from), reason: 'checkedIn' });
  }

  deny(hour: number, user: string, feature: string, more: object = {}): this {
    return this.add(hour, 'denied', { code: 'NO_SEATS', feature, count: 1, user, host: 'desk', ...more });
  }

  get records(): UnchainedRecord[] {
    const held = new Map<string, Held>();
    return this.#events
      .toSorted((a, b) => a.hour - b.hour)
      .map(({ hour, fields }, at) => {
        const record: Held & { kind?: string } = { ...fields };
        if (record.grant === undefined) return { n: at + 1, at: timeAt(hour), ...fields } as UnchainedRecord;
        if (['granted', 'borrowed', 'lingering'].includes(record.kind ?? '')) held.set(record.grant, record);
        else held.delete(record.grant);
        // As in real records, only a grant's first record has its share, and only a first record its project.
        const share = record.kind === 'granted' ? record.share : undefined;
        const project = held.has(record.grant) ? record.project : undefined;
        const inUse = seatsInUse([...held.values()].filter((one) => poolOf(one) === poolOf(record)));
        const line = { n: at + 1, at: timeAt(hour), seats: 0, ...fields, share, project, inUse };
        return JSON.parse(JSON.stringify(line)) as UnchainedRecord;
      });
  }

  /** Writes the files of the record, and returns their paths. */
  async write(pathOf: (name: string) => string): Promise<string[]> {
    const files = new Map<string, string>();
    let [hash, lastMs, file] = [chainStart, 0, ''];
    for (const { n, ...record } of this.records) {
      const atMs = Date.parse(record.at);
      const isFirst = beginsUsageFile(n, atMs, lastMs) || record.kind === 'timeReset';
      if (isFirst) file = pathOf(usageFileName(n, atMs));
      const chained = chainRecord(hash, { n, ...(isFirst && { after: hash }), ...record });
      files.set(file, `${files.get(file) ?? ''}${chained.line}\n`);
      [hash, lastMs] = [chained.hash, atMs];
    }
    await Promise.all([...files].map(([path, text]) => appendFile(path, text)));
    return [...files.keys()];
  }
}

interface Held {
  readonly kinds?: readonly [UnchainedRecord['kind'], UnchainedRecord['kind']];
  readonly grant?: string;
  readonly feature?: string;
  readonly version?: string;
  readonly count?: number;
  readonly seats?: number;
  readonly takes?: { readonly feature: string; readonly version: string; readonly count: number };
  readonly share?: string | undefined;
  readonly project?: string | undefined;
  readonly place?: string;
  readonly host?: string;
}

const poolOf = (held: Held): string => `${(held.takes ?? held).feature} ${(held.takes ?? held).version}`;

function seatsInUse(held: readonly Held[]): number {
  const shares = new Map<string | undefined, number>();
  for (const one of held) {
    const share = one.share ?? one.grant;
    shares.set(share, Math.max(shares.get(share) ?? 0, (one.takes ?? one).count ?? 1));
  }
  return [...shares.values()].reduce((sum, seats) => sum + seats, 0);
}
