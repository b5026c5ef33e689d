import { createHash } from 'node:crypto';
import { ed25519Scheme, type LicenseFeature, signLicense, type UsageRecord } from '@lic/core';
import { chainRecord, chainStart } from '@lic/core/internal';
import { expect, it, vi } from 'vitest';
import { statementFigures } from './statement-figures.ts';

const { privateKeyPem, publicKey: key } = await ed25519Scheme.generate();
const servers = [{ rank: 1, name: 'primary', address: 'tls://lic1.example.com:7411', key }];
const compare = { name: 'compare', version: '12.0', count: 2, overdraft: 2 };

/** An instant of 2026, from `11-30 22`. */
const time = (text: string): string => `2026-${text.replace(' ', 'T')}:00:00.000Z`;
type Timed = readonly [at: string, record: UsageRecord];

async function license(at: string, id: string, features: LicenseFeature[]): Promise<Timed> {
  const terms = { vendor: 'acme', licensee: 'Example', servers, features };
  const file = await signLicense({ terms, id, issuedAt: time('01-01 00'), privateKeyPem });
  return [at, { kind: 'license', licenseHash: id, files: [file] }];
}
const pool = { grant: 'g1', feature: 'compare', version: '12.0', user: 'ana', host: 'ws1', seats: 2 };
const takes = (at: string, count: number, inUse: number): Timed => [at, { kind: 'granted', ...pool, count, inUse }];
const ends = (at: string, count: number, inUse: number, since: string): Timed => [
  at,
  { kind: 'ended', ...pool, count, inUse, since: time(since), reason: 'checkedIn' },
];
const other = (at: string): Timed => [at, { kind: 'opened' }];

/** By default each record begins a file, so that any of them can be deleted. */
function chained(records: readonly Timed[], isOneFile = false) {
  let hash = chainStart;
  const texts = records.map(([at, record], index) => {
    const after = isOneFile && index > 0 ? undefined : hash;
    const next = chainRecord(hash, { n: index + 1, after, at: time(at), ...record });
    hash = next.hash;
    return next.line;
  });
  return { texts, newest: { record: records.length, hash } };
}

function november(
  records: readonly Timed[],
  { now = '12-05 00', edit = (texts: string[]) => texts, isOneFile = false } = {},
) {
  const { texts, newest } = chained(records, isOneFile);
  const lines = [{ source: 'test', line: 1, texts: edit(texts) }];
  return statementFigures(lines, { month: '2026-11', newest, nowMs: Date.parse(time(now)) });
}

const first = await license('10-01 00', 'first', [compare]);
const acrossBorders = [
  first,
  takes('10-31 20', 2, 2),
  ends('11-01 03', 2, 0, '10-31 20'),
  takes('11-30 22', 3, 3),
  ends('12-01 10', 3, 0, '11-30 22'),
  takes('12-02 00', 4, 4),
];

it('counts grants that cross the borders of the month for their part, and names nobody', async () => {
  const figures = await november(acrossBorders);
  expect(figures).toMatchObject({
    from: time('11-01 00'),
    to: time('12-01 00'),
    incomplete: [],
    seats: [{ feature: 'compare', peak: 3, seatHours: 2 * 3 + 3 * 2, overdraftPeak: 1, overdraftHours: 2 }],
    licenses: [{ ids: ['first'] }],
    after: chained(acrossBorders.slice(0, 2)).newest,
    head: chained(acrossBorders.slice(0, 4)).newest,
  });
  expect(JSON.stringify(figures)).not.toMatch(/ana|ws1/);
});

it('follows the licensed count between the records of a pool', async () => {
  const addOn = await license('11-10 04', 'add-on', [{ ...compare, count: 3 }]);
  const { seats, licenses } = await november([
    first,
    takes('11-10 00', 4, 4),
    addOn,
    ends('11-10 05', 4, 0, '11-10 00'),
  ]);
  expect(seats).toMatchObject([{ overdraftPeak: 2, overdraftHours: 2 * 4 + 1 }]);
  expect(licenses.map(({ ids }) => ids)).toEqual([['first'], ['add-on']]);
});

it('counts only the units above the count as overdraft, in each period and after a return', async () => {
  const render = { feature: 'render', version: '1' };
  const uses = (at: string, count: number, left: number, more = {}): Timed => [
    at,
    { kind: 'consumed', ...render, user: 'ana', host: 'ws1', count, left, ...more },
  ];
  const { units } = await november([
    await license('10-01 00', 'a', [{ name: 'render', version: '1', count: 100, metered: 'day', overdraft: 20 }]),
    uses('10-31 12', 110, 0, { overdraft: true }),
    uses('11-01 12', 105, 0, { overdraft: true }),
    uses('11-02 10', 90, 10),
    uses('11-02 11', 13, 0, { overdraft: true }),
    uses('11-02 12', 4, 0, { overdraft: true }),
    ['11-02 12', { kind: 'unconsumed', ...render, count: 4 }],
    uses('12-01 00', 50, 50),
  ]);
  expect(units).toEqual([{ ...render, used: 105 + 103, overdraft: 5 + 3 }]);
});

it('credits a refund to its version, and takes it off the overdraft of the version that has replaced it', async () => {
  const terms = { name: 'render', count: 10, metered: 'year', overdraft: 20 } as const;
  const used = { feature: 'render', user: 'ana', host: 'ws1', left: 0 };
  const { units } = await november([
    await license('10-01 00', 'a', [{ ...terms, version: '1' }]),
    ['10-31 23', { kind: 'consumed', ...used, version: '1', count: 10 }],
    await license('11-01 00', 'b', [{ ...terms, version: '2' }]),
    ['11-01 00', { kind: 'consumed', ...used, version: '2', count: 4, overdraft: true }],
    ['11-01 00', { kind: 'unconsumed', feature: 'render', version: '1', count: 10 }],
  ]);
  expect(units).toMatchObject([
    { version: '1', used: -10, overdraft: 0 },
    { version: '2', used: 4, overdraft: 0 },
  ]);
});

it('counts the recoveries of the month, and lists later ones, which may have lost its use', async () => {
  const recovered = (at: string): Timed => [at, { kind: 'recovered' }];
  expect(await november([first, recovered('11-02 00'), takes('11-03 00', 1, 1), recovered('12-02 00')])).toMatchObject({
    recoveries: 1,
    recoveryLog: [{ lastUseAt: null }, { at: time('12-02 00'), lastUseAt: time('11-03 00') }],
  });
});

it('says that a month is not over, and refuses months before the record and in the future', async () => {
  const running = await november(acrossBorders.slice(0, 4), { now: '11-30 23' });
  expect(running).toMatchObject({ incomplete: ['MONTH_NOT_OVER'], to: time('11-30 23'), seats: [{ seatHours: 9 }] });
  await expect(november([first], { now: '10-20 00' })).rejects.toThrow('2026-11 has not begun');
  await expect(november([other('12-01 00')])).rejects.toThrow('no usage record of 2026-11');
});

it.each([
  ['only the license', acrossBorders, 1, []],
  ['the start of the month', acrossBorders, 3, ['RECORDS_DELETED']],
  ['a grant that ends in it', acrossBorders.toSpliced(2, 0, other('10-31 22')), 2, ['RECORDS_DELETED']],
])('notices whether deleted records matter: %s', async (_what, records, deleted, incomplete) => {
  expect(await november(records, { edit: (texts) => texts.slice(deleted) })).toMatchObject({ incomplete });
});

it('gives the right figures, or says that it has not, whichever record is changed or removed', async () => {
  const { seats } = await november(acrossBorders);
  for (const at of acrossBorders.keys())
    for (const edit of [
      (texts: string[]) => texts.toSpliced(at, 1),
      (texts: string[]) => texts.with(at, texts[at]?.replace(/"inUse":\d|"first"/, '"inUse":1') ?? ''),
    ]) {
      const outcome = await november(acrossBorders, { edit }).then(
        (figures) => (figures.incomplete.length > 0 ? 'incomplete' : figures.seats),
        (error: { code: string }) => error.code,
      );
      expect(['incomplete', 'STATEMENT_UNAVAILABLE', seats]).toContainEqual(outcome);
    }
  const damaged = await november(acrossBorders, { edit: (texts) => texts.with(2, 'x') });
  expect(damaged).toMatchObject({ incomplete: ['RECORDS_DAMAGED'], from: time('11-30 22') });
});

it('refuses a record that was rewritten with new hashes', async () => {
  const edit = () => chained(acrossBorders.with(3, takes('11-30 22', 1, 1))).texts;
  await expect(november(acrossBorders, { edit })).rejects.toMatchObject({ code: 'STATEMENT_UNAVAILABLE' });
});

it('parses few records before the month, but notices if one of them was changed', async () => {
  const records = [first, ...Array.from({ length: 200 }, (_, at) => takes('10-02 00', 1, at + 1)), other('12-01 00')];
  const parse = vi.spyOn(JSON, 'parse');
  expect(await november(records, { isOneFile: true })).toMatchObject({
    seats: [{ peak: 200 }],
    after: { record: 201 },
  });
  expect(parse.mock.calls.length).toBeLessThan(20);
  parse.mockRestore();
  const edit = (texts: string[]) => texts.with(200, texts[200]!.replace('"inUse":200', '"inUse":1'));
  await expect(november(records, { isOneFile: true, edit })).rejects.toThrow('corrupted');
});

it('has the same figures if it parses every record, as it does for the first of a file', { tags: 'slow' }, async () => {
  const scan = { feature: 'scan', version: '1' };
  const licensed = await license('10-01 00', 'a', [compare, { name: 'scan', version: '1', count: 9, metered: 'year' }]);
  const recordsOf = (count: number): UsageRecord[] => [
    { kind: 'granted', ...pool, count: 1, inUse: count },
    { kind: 'ended', ...pool, count: 1, inUse: count - 1, since: time('10-01 00'), reason: 'checkedIn' },
    { kind: 'granted', ...pool, count: 1, takes: { feature: `suite-${count % 2}`, version: '1', count }, inUse: count },
    { kind: 'consumed', ...scan, count, user: 'ana', host: 'ws1', left: count },
    { kind: 'consumed', ...scan, count, user: 'ana', host: 'ws1', left: 0, overdraft: true },
    { kind: 'unconsumed', ...scan, count },
    { kind: 'unqueued', place: 'p1', feature: 'compare', count, why: 'cancelled' },
    { kind: 'recovered' },
  ];
  const all = [1, 2, 3, 4].flatMap(recordsOf);
  const figuresOf = async (records: readonly Timed[], isOneFile: boolean) => {
    const { after, head, ...figures } = await november(records, { isOneFile });
    return { ...figures, after: after.record, head: head.record };
  };
  for (let seed = 0; seed < 40; seed++) {
    const list = [
      ...createHash('sha256')
        .update(`${seed}`)
        .digest()
        .subarray(0, 15 + (seed % 13)),
    ].map((byte) => all[byte % all.length]!);
    const records = [licensed, ...list.map((one, at): Timed => [at < 20 ? `10-${at + 10} 00` : `11-${at} 00`, one])];
    expect(await figuresOf(records, true), `seed ${seed}`).toEqual(await figuresOf(records, false));
  }
});
