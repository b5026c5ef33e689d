import { readFile } from 'node:fs/promises';
import { ed25519Scheme, licenseHash, parseLicense, type Statement } from '@lic/core';
import { encodeBase64url, formatStatement, monthSpan, statementLimits, statementSignedBytes } from '@lic/core/internal';
import { runtime } from '@lic/runtime';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import fc from 'fast-check';
import { expect, it, onTestFinished } from 'vitest';
import { customerJournal } from '../directory/layout.ts';
import { Office } from '../office/office.ts';
import { withLockCheck } from '../testing/lock-check.ts';
import { keyPairOf } from '../testing/sample-office.ts';

const [vendor, server, stranger] = await Promise.all([keyPairOf('vendor'), keyPairOf('server'), keyPairOf('stranger')]);
const iso = (time: number | string): string => new Date(time).toISOString();
const position = (record: number, digit = 'a') => ({ record, hash: String(record).padEnd(64, digit) });
const seats = (peak: number, feature = 'compare') => [
  { feature, version: '12.0', peak, seatHours: 100, overdraftPeak: 0, overdraftHours: 0 },
];

/** An office that sold 25 seats and 1000 units a month in January 2027. The servers write one record a month. */
async function customer() {
  const directory = await TemporaryDirectory.make();
  onTestFinished(() => directory[Symbol.asyncDispose]());
  let nowMs = Date.parse('2027-01-01');
  const office = await Office.create(directory.path, { vendor: 'acme', runtime: { ...runtime, now: () => nowMs } });
  withLockCheck(office.store);
  const requests = [{ licRequest: 1 as const, servers: [{ address: 'tls://lic:7411', key: server.publicKey }] }];
  const order = { customer: 'example', requests, products: { studio: 25, render: 1 }, for: '1y', bindHosts: false };
  const license = parseLicense((await office.issue(order, { signer: vendor.privateKeyPem })).text);
  nowMs = Date.parse('2027-12-01');
  const signed = async (number: number, changes: Partial<Statement> = {}, signer = server) => {
    const month = `2027-${String(number).padStart(2, '0')}`;
    const { fromMs, toMs } = monthSpan(month);
    const unsigned = {
      ...{ licStatement: 1 as const, month, from: iso(fromMs), to: iso(toMs), incomplete: [], incidents: [] },
      ...{ seats: seats(25), units: [], recoveries: 0, recoveryLog: [], instance: 'one', key: signer.publicKey },
      ...{ after: position(number - 1), head: position(number), signedAt: iso(toMs + 3_600_000) },
      licenses: [{ hash: licenseHash(license), ids: [license.id] }],
      ...changes,
    };
    const signature = await ed25519Scheme.sign(signer.privateKeyPem, statementSignedBytes(unsigned));
    return formatStatement({ ...unsigned, signature: encodeBase64url(signature) });
  };
  const codes = async (number: number, changes?: Partial<Statement>) =>
    (await office.checkStatement(await signed(number, changes))).findings.map(({ code }) => code);
  return { office, signed, codes, journal: () => readFile(directory.at(customerJournal('example')), 'utf8') };
}

it('files a statement once, also if it is checked twice simultaneously, and mailed in between', async () => {
  const { office, signed, journal } = await customer();
  const text = await signed(1);
  const both = await Promise.all([text, text.replaceAll('\n', '\r\n')].map((one) => office.checkStatement(one)));
  expect(both.filter(({ repeated }) => repeated)).toMatchObject([{ customer: 'example', findings: [] }]);
  expect(JSON.parse(await readFile(both[0]?.path ?? '', 'utf8'))).toEqual(JSON.parse(text));
  expect((await journal()).match(/"statement"/g)).toHaveLength(1);
});

it.each<[string, Partial<Statement>, string]>([
  ['a month that is not over', { incomplete: ['MONTH_NOT_OVER'] }, 'INCOMPLETE'],
  ['more seats than were sold', { seats: seats(26) }, 'BEYOND_LICENSE'],
  ['a feature that was not sold', { seats: seats(1, 'mesh') }, 'BEYOND_LICENSE'],
  ['more units', { units: [{ feature: 'render', version: '1.0', used: 1001, overdraft: 0 }] }, 'BEYOND_LICENSE'],
  ['a license of their own', { licenses: [{ hash: position(1).hash, ids: ['mine'] }] }, 'UNKNOWN_LICENSE'],
  ['a changed license', { licenses: [{ hash: position(1).hash, ids: ['example-0001'] }] }, 'UNKNOWN_LICENSE'],
  ['emptied disks', { after: position(0), from: iso('2027-02-27') }, 'GAP'],
  ['a rival', { incidents: [{ code: 'OTHER_INSTANCE', times: 1 }] }, 'SECOND_INSTANCE'],
  ['a superseded license', { incidents: [{ code: 'LICENSE_SUPERSEDED', times: 1 }] }, 'INCIDENT'],
  ['a clock in the future', { signedAt: iso('2028-01-01') }, 'CLOCK_AHEAD'],
])('reports %s', async (_what, changes, code) => {
  expect(await (await customer()).codes(2, changes)).toEqual([code]);
});

it('reports revoked licenses and servers', async () => {
  const { office, codes } = await customer();
  const revocation = { customer: 'example', licenses: ['example-0001'], serverKeys: [server.publicKey] };
  await office.revoke(revocation, { confirmed: true });
  expect(await codes(1)).toEqual(['REVOKED', 'REVOKED']);
});

it('reports missing months until they are filed completely, in any order', async () => {
  const { codes } = await customer();
  expect(await codes(3)).toEqual([]);
  expect(await codes(1)).toEqual(['GAP']);
  expect(await codes(2, { incomplete: ['MONTH_NOT_OVER'], head: position(1), signedAt: iso('2027-02-02') })).toEqual([
    'INCOMPLETE',
  ]);
  expect(await codes(3)).toEqual(['GAP']);
  expect([await codes(2), await codes(3)]).toEqual([[], []]);
});

it('reports other records for the same month, and a chain that does not continue', async () => {
  const { codes } = await customer();
  await codes(2);
  expect(await codes(2, { signedAt: iso('2027-03-09') })).toEqual([]);
  expect(await codes(3, { after: position(2, 'b') })).toEqual(['CHAIN_BROKEN']);
  expect(await codes(1, { head: position(1, 'b') })).toEqual(['CHAIN_BROKEN']);
  expect(await codes(3, { head: position(3, 'b'), seats: seats(1) })).toEqual(['OVERLAP']);
});

it('sets aside the statements of a wrong time, once a later one shows its reset', async () => {
  const { codes } = await customer();
  await codes(1);
  const wrong = { signedAt: iso('2027-09-02'), head: position(2, 'b') };
  await codes(2, wrong);
  await codes(8, { ...wrong, after: wrong.head });
  const incidents = [{ code: 'TIME_RESET', times: 1 }];
  expect(await codes(2, { head: position(20), incidents })).toEqual(['INCIDENT']);
  expect(await codes(3, { after: position(20), head: position(30) })).toEqual([]);
});

it('does not order statements by a wrong date that a reset has undone', async () => {
  const { codes } = await customer();
  const partial = { incomplete: ['MONTH_NOT_OVER' as const] };
  const incidents = [{ code: 'TIME_RESET', times: 1 }];
  await codes(1, { signedAt: iso('2027-09-02') });
  await codes(2, { ...partial, signedAt: iso('2027-02-25') });
  const again = { ...partial, head: position(10), signedAt: iso('2027-02-06'), incidents };
  expect(await codes(2, again)).toEqual(['INCOMPLETE', 'INCIDENT']);
  // Without a further reset, fewer records at a later date still mean that some were lost.
  const fewer = { ...again, head: position(9), signedAt: iso('2027-02-07') };
  expect(await codes(2, fewer)).toEqual(['INCOMPLETE', 'INCIDENT', 'OVERLAP']);
  expect(await codes(2, { head: position(20), incidents })).toEqual(['INCIDENT']);
  const recovered = { instance: 'two', recoveryLog: [{ at: iso('2027-03-20'), lastUseAt: null }] };
  expect(await codes(3, { ...recovered, after: position(20), head: position(30) })).toEqual([]);
});

it('reports a second instance with a shorter record, also after a reset', async () => {
  const { codes } = await customer();
  await codes(1, { head: position(20), incidents: [{ code: 'TIME_RESET', times: 1 }] });
  expect(await codes(2, { instance: 'two' })).toEqual(['CHAIN_BROKEN', 'SECOND_INSTANCE']);
});

it('counts a recovery once, and reports an instance that no recovery explains', async () => {
  const { office, signed, codes } = await customer();
  await codes(1);
  const recovered = { instance: 'two', recoveryLog: [{ at: iso('2027-02-20'), lastUseAt: iso('2027-02-03') }] };
  expect(await office.checkStatement(await signed(2, recovered))).toMatchObject({
    findings: [],
    notes: [expect.stringContaining('Usage between 2027-02-03 00:00 UTC and the recovery may be missing')],
  });
  expect(await office.checkStatement(await signed(3, recovered))).toMatchObject({ findings: [], notes: [] });
  expect(await office.customers()).toMatchObject([{ recoveries: 1 }]);
  // The servers that were declared lost still run, and then the recovered ones sign again.
  expect(await codes(4)).toEqual(['SECOND_INSTANCE']);
  expect(await codes(5, recovered)).toEqual(['SECOND_INSTANCE']);
});

it('files nothing that was changed, signed by a stranger, or is no statement', async () => {
  const { office, signed, journal } = await customer();
  const [text, before] = [await signed(1), await journal()];
  const refusals = [
    [text.replace('"peak": 25', '"peak": 5'), 'STATEMENT_SIGNATURE'],
    [await signed(1, {}, stranger), 'UNKNOWN_CUSTOMER'],
    [await signed(1, { month: '../../catalog' }), 'STATEMENT_INVALID'],
    [await signed(1, { instance: '\u001b[2J' }), 'STATEMENT_INVALID'],
    [text.replace('{', '{"customer":"other",'), 'STATEMENT_INVALID'],
    [text.replace('{', '{"seats":[],'), 'STATEMENT_INVALID'],
    [text.padEnd(statementLimits.bytesMax + 1), 'STATEMENT_INVALID'],
  ] as const;
  for (const [bad, code] of refusals) await expect(office.checkStatement(bad)).rejects.toMatchObject({ code });
  const compact = JSON.stringify(JSON.parse(text));
  const changed = fc.asyncProperty(fc.nat(compact.length - 1), fc.constantFrom(...'07az-",}'), async (at, by) => {
    fc.pre(compact[at] !== by);
    const checking = office.checkStatement(compact.slice(0, at) + by + compact.slice(at + 1));
    await expect(checking).rejects.toMatchObject({ code: expect.stringMatching(/^STATEMENT_/) });
  });
  await fc.assert(changed, { seed: 1, numRuns: 200 });
  expect(await journal()).toBe(before);
});

it("finds another customer's revoked licenses, also one that was signed outside the office", async () => {
  const { office, codes } = await customer();
  const requests = [{ licRequest: 1 as const, servers: [{ address: 'tls://other:7411', key: stranger.publicKey }] }];
  const order = { requests, products: { studio: 1 }, for: '1y', bindHosts: false, supersedes: ['outside'] };
  await office.issue({ customer: 'other-2', ...order }, { signer: vendor.privateKeyPem });
  const licenses = ['other-2-0001', 'outside'];
  await office.revoke({ customer: 'other-2', licenses }, { confirmed: true });
  for (const id of licenses)
    expect(await codes(1, { licenses: [{ hash: 'a'.repeat(64), ids: [id] }] })).toContain('REVOKED');
});
