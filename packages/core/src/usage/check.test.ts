import { LicError } from '@lic/interfaces';
import fc from 'fast-check';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { ed25519Scheme } from '#crypto';
import { createLedger } from '../ledger/create-ledger.ts';
import { eventArbitrary, RandomRun } from '../ledger/testing/random-run.ts';
import { sampleIdentities, sampleLicense, sampleTerms, sampleVendor } from '../license/sample-license.test.data.ts';
import { signLicense } from '../license/sign-license.ts';
import type { UnsignedReason, UsageBreakCode } from './breaks.ts';
import { checkUsage, type UsageCheckOptions } from './check.ts';
import type { UsageLine } from './records.ts';
import { signedRecordsBehindMax } from './signature-check.ts';
import { rechained, SampleRecord } from './testing/sample-record.ts';

const vendorKey = sampleVendor.publicKey;
const foreign = await ed25519Scheme.generate(new Uint8Array(32).fill(99));

/** 1 license, 2 to 7 three grants, 8 signed up to 7, 9 to 12 two grants, 13 signed up to 12, 14 and 15 a grant. */
const { lines } = (
  await (
    await (await new SampleRecord().license()).use('ana').use('ben', 2).use('cem').sign()
  )
    .use('dora')
    .use('eve')
    .sign(sampleIdentities[1])
).use('finn');

const check = (texts: readonly string[], options: UsageCheckOptions & { isOpen?: boolean } = {}) =>
  checkUsage([{ source: 'a.jsonl', line: 1, texts, isOpen: options.isOpen ?? false }], { vendorKey, ...options });

/** A copy of the lines in which the one at index `at` is replaced. */
const spliced = (at: number, remove: number, ...added: readonly string[]) => lines.toSpliced(at, remove, ...added);
const line = (record: number): string => lines[record - 1] ?? '';

describe('an unbroken usage record', () => {
  it('is accepted for anything that a ledger writes', { tags: 'slow' }, async () => {
    await fc.assert(
      fc.asyncProperty(fc.array(eventArbitrary, { maxLength: 100, size: 'max' }), async (events) => {
        const random = new RandomRun();
        for (const event of events) random.apply(event);
        const ledger = createLedger({ verifyLicense: () => undefined });
        const texts = random.fixture.log.flatMap((bytes, at) =>
          ledger.apply(at + 1, bytes).lines.map(({ line }) => line),
        );
        expect(await checkUsage([{ source: 'a', line: 1, texts }], { allowUnsigned: true })).toMatchObject({
          records: texts.length,
          broken: null,
        });
      }),
      { numRuns: 30 },
    );
  });

  it('is reported with its start, its head and how far it is signed', async () => {
    expect(await check(lines)).toEqual({
      valid: false,
      records: 15,
      first: { record: 1, at: '2026-12-17T09:00:01.000Z' },
      last: { record: 15, at: '2026-12-17T09:00:15.000Z', hash: JSON.parse(line(15)).hash },
      licenses: 1,
      signed: {
        record: 12,
        at: '2026-12-17T09:00:13.000Z',
        key: sampleIdentities[1]?.publicKey,
        server: 'secondary-1',
      },
      unsigned: { record: 14, at: '2026-12-17T09:00:14.000Z' },
      unsignedRecords: 2,
      unsignedReason: 'NO_SIGNATURE',
      broken: null,
    });
  });

  it('may come in pieces, and begin later where older files were deleted', async () => {
    const later = new SampleRecord(100).use('ana');
    await later.sign();
    const [first = '', ...rest] = later.lines;
    const pieces = [
      { source: 'a', line: 1, texts: [first] },
      { source: 'b', line: 1, texts: rest },
    ];
    const verdict = { records: 3, first: { record: 100 }, broken: null };
    expect(await checkUsage(pieces, { vendorKey })).toMatchObject({
      ...verdict,
      signed: { record: 101, server: null },
    });
    const licenses = [await sampleLicense()];
    expect(await checkUsage(pieces, { vendorKey, licenses })).toMatchObject({
      ...verdict,
      signed: { server: 'primary' },
    });
    const other = await foreignLicense(foreign.publicKey);
    expect(await checkUsage(pieces, { licenses: [other] })).toMatchObject({ broken: { code: 'SIGNER_UNKNOWN' } });
  });

  it('contains the previously noted records', async () => {
    const { hash } = JSON.parse(line(9)) as { hash: string };
    expect(await check(lines, { known: new Map([[9, hash]]) })).toMatchObject({ broken: null });
    expect(await check(lines, { known: new Map([[10, hash]]) })).toMatchObject({
      broken: { code: 'NOT_AS_KNOWN', record: 10 },
    });
    expect(await check(lines.slice(0, 8), { known: new Map([[9, hash]]) })).toMatchObject({
      records: 8,
      broken: { code: 'KNOWN_MISSING', record: 9, found: 'records 1 to 8' },
    });
    const { lines: later } = new SampleRecord(100).use('ana');
    expect(await check(later, { known: new Map([[9, hash]]) })).toMatchObject({
      broken: { code: 'KNOWN_MISSING', record: 9, found: 'records 100 to 101' },
    });
  });
});

/** A license of another vendor, with this server first. */
async function foreignLicense(server: string): Promise<string> {
  const servers = sampleTerms().servers.map((one, index) => (index === 0 ? { ...one, key: server } : one));
  const terms = sampleTerms({ servers });
  return signLicense({ terms, privateKeyPem: foreign.privateKeyPem, id: 'forged', issuedAt: '2026-11-24T00:00:00Z' });
}

type Finding = {
  readonly code: UsageBreakCode;
  readonly record: number;
  readonly line: number;
  readonly among?: readonly number[];
};

/** Each kind of tampering, the resulting lines, and the expected finding. */
const tamperings: readonly (readonly [string, readonly string[], Finding])[] = [
  [
    'a count was changed',
    spliced(3, 1, line(4).replace('"count":2', '"count":1')),
    { code: 'CHANGED', record: 4, line: 4 },
  ],
  [
    'a count was changed, and the hash of its line made anew',
    spliced(3, 1, rechained(spliced(3, 1, line(4).replace('"count":2', '"count":1')), 3)[3] ?? ''),
    { code: 'CHANGED', record: 5, line: 5 },
  ],
  ['a hash was changed', spliced(3, 1, line(4).replace(/.{3}"\}$/, '000"}')), { code: 'CHANGED', record: 4, line: 4 }],
  ['a number was changed', spliced(3, 1, line(4).replace('"n":4', '"n":40')), { code: 'CHANGED', record: 4, line: 4 }],
  ['a line was removed', spliced(4, 1), { code: 'MISSING', record: 5, line: 5 }],
  ['several lines were removed, up to the last but one', spliced(8, 6), { code: 'MISSING', record: 9, line: 9 }],
  ['the first line was removed', spliced(0, 1), { code: 'BEGINNING_MISSING', record: 2, line: 1 }],
  ['two lines were exchanged', spliced(4, 2, line(6), line(5)), { code: 'OUT_OF_ORDER', record: 5, line: 5 }],
  ['a line stands there twice', spliced(4, 0, line(4)), { code: 'OUT_OF_ORDER', record: 5, line: 5 }],
  [
    'a line was added, with right numbers and hashes from there on',
    rechained(spliced(10, 0, line(9)), 10),
    { code: 'REWRITTEN', record: 14, line: 14, among: [8, 12] },
  ],
  [
    'a line was removed, with right numbers and hashes from there on',
    rechained(spliced(10, 1), 10),
    { code: 'REWRITTEN', record: 12, line: 12, among: [8, 12] },
  ],
  [
    'a line was changed, with right hashes from there on, also in the signature',
    rechained(
      rechained(spliced(3, 1, line(4).replace('"count":2', '"count":1')), 3).map((text, index, all) =>
        index === 7 ? text.replace(/"head":"\w+"/, `"head":"${JSON.parse(all[6] ?? '').hash}"`) : text,
      ),
      7,
    ),
    { code: 'SIGNATURE_NOT_VALID', record: 8, line: 8, among: [1, 8] },
  ],
  [
    'a license was forged',
    (await (await new SampleRecord().license(await foreignLicense(foreign.publicKey))).sign(foreign)).lines,
    { code: 'LICENSE_NOT_VALID', record: 1, line: 1 },
  ],
  [
    'somebody else signed',
    (await (await new SampleRecord().license()).use('ana').sign(foreign)).lines,
    { code: 'SIGNER_UNKNOWN', record: 4, line: 4, among: [1, 4] },
  ],
  [
    'a byte was damaged',
    spliced(5, 1, line(6).replace('"kind"', '"kind\u0001')),
    { code: 'NO_RECORD', record: 6, line: 6 },
  ],
  ['a line is empty', spliced(5, 0, ''), { code: 'NO_RECORD', record: 6, line: 6 }],
  ['line ends were converted', lines.map((text) => `${text}\r`), { code: 'NO_RECORD', record: 1, line: 1 }],
  ['the file is empty', [], { code: 'EMPTY', record: 1, line: 1 }],
  ['the file is something else', ['{', '  "lic": 1,'], { code: 'NO_RECORD', record: 1, line: 1 }],
  ['the file is a log', ['{"level":30,"msg":"in control"}'], { code: 'NO_RECORD', record: 1, line: 1 }],
];

describe('the unsigned end of a usage record', () => {
  /** The signed part of the sample, followed by a record after each of these pauses. */
  function continuedAfter(pausesMinutes: readonly number[]): readonly string[] {
    let atMs = Date.parse(JSON.parse(line(13)).at);
    const added = pausesMinutes.map((minutes) => {
      atMs += minutes * 60_000;
      return JSON.stringify({ n: 0, at: new Date(atMs).toISOString(), kind: 'opened' });
    });
    return rechained([...lines.slice(0, 13), ...added], 13);
  }
  const everyFiveMinutes = (records: number) => continuedAfter(Array.from({ length: records }, () => 5));

  it('is an error if it lasts over an hour, unless that is allowed', async () => {
    expect(await check(everyFiveMinutes(13))).toMatchObject({ valid: false, broken: null });
    expect(await check(everyFiveMinutes(14))).toMatchObject({
      broken: { code: 'SIGNATURES_MISSING', record: 14, among: [14, 27] },
    });
    expect(await check(everyFiveMinutes(14), { allowUnsigned: true })).toMatchObject({ valid: false, broken: null });
  });

  it('may span outages, in which nobody could sign', async () => {
    expect(await check(continuedAfter([600, 2, 3_000, 4, 500_000, 3]))).toMatchObject({ broken: null });
  });

  it('is an error if it has more records than servers leave unsigned', { tags: 'slow' }, async () => {
    const burst = continuedAfter(Array.from({ length: signedRecordsBehindMax + 1 }, () => 0));
    expect(await check(burst)).toMatchObject({ broken: { code: 'SIGNATURES_MISSING' } });
  });
});

describe('a usage record that was tampered with', () => {
  it.each(tamperings)('%s', async (_, texts, finding) => {
    const { broken, records } = await check(texts);
    expect(broken).toMatchObject({ source: 'a.jsonl', ...finding });
    expect(records).toBe(finding.line - 1);
  });

  it('is not validated by an old signature that was moved too far from its record to be compared', {
    tags: 'slow',
  }, async () => {
    const { signed, head, key, signature } = JSON.parse(line(8)) as Extract<UsageLine, { readonly kind: 'signed' }>;
    const forged = new SampleRecord();
    while (forged.lines.length < signed + signedRecordsBehindMax) forged.add({ kind: 'opened' });
    forged.add({ kind: 'signed', signed, head, key, signature });
    expect(await check(forged.lines, { allowUnsigned: true })).toMatchObject({
      signed: null,
      unsigned: { record: 1 },
      broken: null,
    });
  });

  it('was cut in its last line', async () => {
    const cut = spliced(14, 1, line(15).slice(0, 50));
    expect(await check(cut, { isOpen: true })).toMatchObject({ records: 14, broken: { code: 'CUT', record: 15 } });
  });

  it('was cut between two lines, which is detected only if the end is known', async () => {
    expect(await check(lines.slice(0, 10))).toMatchObject({ records: 10, signed: { record: 7 }, broken: null });
  });

  it('shows any change of one character up to the newest signature, and where', { tags: 'slow' }, async () => {
    await fc.assert(
      fc.asyncProperty(fc.nat(11), fc.nat(), fc.string({ minLength: 1, maxLength: 1 }), async (index, at, by) => {
        const text = lines[index]!;
        const place = at % text.length;
        fc.pre(text[place] !== by);
        const { broken } = await check(spliced(index, 1, text.slice(0, place) + by + text.slice(place + 1)));
        expect(broken).toMatchObject({ line: index + 1 });
        // Nothing else says which number the first one had.
        if (index > 0) expect(broken).toMatchObject({ record: index + 1 });
      }),
    );
  });
});

describe('a usage record is valid', () => {
  const signed = lines.slice(0, 13);
  const unsigned = (unsignedRecords: number, unsignedReason: UnsignedReason) => ({
    valid: false,
    broken: null,
    unsignedRecords,
    unsignedReason,
  });

  it('if a server of a vendor-signed license has signed all of it', async () => {
    expect(await check(signed)).toMatchObject({
      valid: true,
      unsigned: null,
      unsignedRecords: 0,
      unsignedReason: null,
    });
    expect(await checkUsage([{ source: 'a', line: 1, texts: signed }])).toMatchObject(unsigned(11, 'NO_VENDOR_KEY'));
  });

  it('not once its signatures are removed', async () => {
    const forged = signed.filter((text) => !text.includes('"kind":"signed"'));
    expect(await check(rechained(forged, 0))).toMatchObject(unsigned(11, 'NO_SIGNATURE'));
  });

  it('not if it begins after its license, and an unknown key has signed it', async () => {
    const forged = (await new SampleRecord(2).use('ana').sign(foreign)).lines;
    const honest = (await new SampleRecord(2).use('ana').sign()).lines;
    const licensesAtEnd = [await sampleLicense()];
    expect(await check(forged)).toMatchObject(unsigned(2, 'NO_LICENSE'));
    expect(await check(forged, { licensesAtEnd })).toMatchObject(unsigned(2, 'NO_LICENSE'));
    expect(await check(honest, { licensesAtEnd })).toMatchObject({ valid: true, signed: { server: 'primary' } });
  });

  it('not if records stand between its last signature and the record that it covers', async () => {
    const forged = rechained(signed.toSpliced(12, 0, line(9)), 12);
    expect(await check(forged)).toMatchObject({ ...unsigned(1, 'NO_SIGNATURE'), unsigned: { record: 13 } });
  });

  it.each([
    ['turns the time back', '"at":"2026', '"at":"2025'],
    ['names seats', '"kind"', '"feature":"compare","inUse":0,"kind"'],
  ])('not if the record of its last signature %s', async (_, from, to) => {
    const forged = rechained(signed.with(12, line(13).replace(from, to)), 12);
    expect(await check(forged)).toMatchObject(unsigned(1, 'NO_SIGNATURE'));
  });
});

it('passes every line to the callback, also after an error', async () => {
  const seen: (number | undefined)[] = [];
  const { broken } = await check(spliced(2, 1, 'x'), { visit: (record) => seen.push(record?.n) });
  expect(broken).toMatchObject({ code: 'NO_RECORD', line: 3 });
  expect(seen).toEqual([1, 2, undefined, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15]);
});

it("does not call a license invalid that the platform can't verify", async () => {
  const verify = vi.spyOn(ed25519Scheme, 'verify').mockRejectedValue(new LicError('CRYPTO_UNSUPPORTED', 'No Ed25519.'));
  onTestFinished(() => verify.mockRestore());
  await expect(check(lines)).rejects.toMatchObject({ code: 'CRYPTO_UNSUPPORTED' });
});
