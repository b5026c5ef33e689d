import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { sampleVendor } from '../license/sample-license.test.data.ts';
import { usageBreakCodes } from './breaks.ts';
import { checkUsage } from './check.ts';
import type { RecordedSeats, UsageRecord } from './records.ts';
import { exampleDays } from './testing/example-days.ts';

const examples = new URL('../../../../examples/usage-record/', import.meta.url);
const page = readFileSync(new URL('../../../../docs/reference/usage-record.md', import.meta.url), 'utf8');
const files = await exampleDays();

type Kind = UsageRecord['kind'];
type Field<Of extends Kind> = Exclude<keyof Extract<UsageRecord, { readonly kind: Of }>, 'kind'>;

const seats: Readonly<Record<keyof RecordedSeats, 1>> = {
  grant: 1,
  feature: 1,
  version: 1,
  count: 1,
  takes: 1,
  user: 1,
  host: 1,
  inUse: 1,
  seats: 1,
  via: 1,
  label: 1,
};
const holder = { project: 1, via: 1, label: 1 } as const;
const asked = { feature: 1, version: 1, count: 1, user: 1, host: 1 } as const;
/** The fields of each kind: to leave one out is a type error. */
const fields: { readonly [Of in Kind]: Readonly<Record<Field<Of>, 1>> } = {
  license: { licenseHash: 1, files: 1 },
  policy: { text: 1 },
  members: { group: 1, text: 1 },
  membersDropped: { group: 1 },
  opened: {},
  clock: { from: 1, ranMs: 1, step: 1 },
  timeReset: { from: 1, step: 1 },
  granted: { ...seats, place: 1, share: 1, overdraft: 1, inGrace: 1, booked: 1, fromBooking: 1, project: 1 },
  booked: seats,
  denied: { code: 1, ...asked, times: 1, ...holder },
  queued: { place: 1, ...asked, until: 1, ...holder },
  unqueued: { place: 1, feature: 1, count: 1, why: 1, code: 1, via: 1, label: 1 },
  ending: { ...seats, reason: 1, note: 1 },
  ended: { ...seats, since: 1, reason: 1, note: 1 },
  lingering: { ...seats, until: 1 },
  lingered: seats,
  movedOut: seats,
  movedIn: { ...seats, share: 1 },
  borrowed: { ...seats, until: 1, share: 1, project: 1 },
  borrowEnded: { ...seats, since: 1, reason: 1 },
  consumed: { ...asked, left: 1, overdraft: 1, inGrace: 1, request: 1, ...holder },
  unconsumed: { ...asked, since: 1, request: 1, ...holder },
  seatNamed: { feature: 1, version: 1, user: 1, from: 1 },
  seatFreed: { feature: 1, version: 1, user: 1 },
  act: { by: 1, verb: 1, about: 1, text: 1, done: 1 },
  administrator: { name: 1, role: 1, key: 1, until: 1 },
  personalKey: { change: 1, user: 1 },
  drain: { server: 1, key: 1, on: 1 },
  recovered: {},
  incident: { code: 1, text: 1 },
  signed: { signed: 1, head: 1, key: 1, signature: 1 },
};

describe('examples/usage-record', () => {
  it.each([...files, ['vendor.pub', `${sampleVendor.publicKey}\n`] as const])(
    'has %s as a ledger writes it (vitest -u regenerates it)',
    async (name, text) => {
      await expect(text).toMatchFileSnapshot(new URL(name, examples).pathname);
    },
  );

  it('has no other files, and verifies', async () => {
    expect(readdirSync(examples).sort()).toEqual([...files.keys(), 'vendor.pub']);
    const lines = [...files].map(([source, text]) => ({ source, line: 1, texts: text.trimEnd().split('\n') }));
    expect(await checkUsage(lines, { vendorKey: sampleVendor.publicKey })).toMatchObject({ broken: null });
  });
});

describe('docs/reference/usage-record.md', () => {
  it('has a row for each kind of record, with all its fields', () => {
    const named = (text: string) => [...text.matchAll(/`(\w+)`/g)].map(([, name = '']) => name);
    const rows = [...page.matchAll(/^\| `([a-z]\w+)` \| .* \|(.*)\|$/gm)].map(([, kind = '', text = '']) => [
      kind,
      [...(text.includes('*seats*') ? Object.keys(seats) : []), ...named(text)],
    ]);
    expect(Object.fromEntries(rows)).toEqual(
      Object.fromEntries(Object.entries(fields).map(([kind, names]) => [kind, Object.keys(names)])),
    );
  });

  it('shows lines from the example', () => {
    const [shown = ''] = [...page.matchAll(/```json\n(.*?)```/gs)].map(([, block]) => block);
    const lines = shown.trim().split('\n');
    expect(lines.length).toBeGreaterThan(1);
    for (const line of lines) expect([...files.values()].join('')).toContain(`${line}\n`);
  });

  it('has a row for each kind of error, matching the table in code', () => {
    const rows = [...page.matchAll(/^\| `([A-Z_]+)` \| (.*) \|$/gm)].map(([, ...cells]) => cells);
    expect(rows).toEqual(Object.entries(usageBreakCodes));
  });
});
