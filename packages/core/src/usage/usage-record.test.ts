import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  boundedDenialsVersion,
  ledgerVersions,
  recordedProjectsVersion,
  recoverVersion,
  termsVersion,
} from '../ledger/contract/ledger-versions.ts';
import { ledgerLimits } from '../ledger/contract/limits.ts';
import type { LedgerResult } from '../ledger/contract/replies.ts';
import { createLedger } from '../ledger/create-ledger.ts';
import { limited } from '../ledger/testing/denial-cases.ts';
import { LedgerFixture, type Unstamped } from '../ledger/testing/ledger-fixture.ts';
import { eventArbitrary, RandomRun } from '../ledger/testing/random-run.ts';
import { chainStart, hashesOf } from './chain.ts';
import { readUsageFileName, usageFileName } from './files.ts';
import type { UsageLine } from './records.ts';

/** The records that a ledger adds when it applies the whole log. */
function recordOf(log: readonly Uint8Array[]): LedgerResult['lines'] {
  const ledger = createLedger({ verifyLicense: () => undefined });
  return log.flatMap((bytes, at) => ledger.apply(at + 1, bytes).lines);
}

function parse({ line }: { readonly line: string }): UsageLine {
  return JSON.parse(line) as UsageLine;
}

/** The records that a command adds, without what all have. */
function added({ lines }: LedgerResult): object[] {
  return lines.map((line) => {
    const { n: _n, at: _at, after: _after, hash: _hash, ...record } = parse(line);
    return record;
  });
}

const who = { user: 'user-a', host: 'host-a' };
const compare = { feature: 'compare', version: '12.0', count: 1, ...who };
const [taken, free] = [
  { inUse: 1, seats: 1 },
  { inUse: 0, seats: 1 },
];

describe('the usage record', () => {
  it('is one chain without a gap, whatever happens, and follows from the log alone', { tags: 'slow' }, async () => {
    await fc.assert(
      fc.asyncProperty(fc.array(eventArbitrary, { maxLength: 100, size: 'max' }), fc.nat(), async (events, cut) => {
        const random = new RandomRun();
        for (const event of events) random.apply(event);
        const { log, ledger } = random.fixture;
        const lines = recordOf(log);
        let previous = chainStart;
        lines.forEach((added, at) => {
          const { n, after } = parse(added);
          const hashes = hashesOf(previous, added.line)!;
          expect([n, added.n, hashes.found, after]).toEqual([
            at + 1,
            at + 1,
            hashes.expected,
            added.file === undefined ? undefined : previous,
          ]);
          previous = hashes.found;
        });
        expect(ledger.usage()).toMatchObject({ records: lines.length, hash: previous });
        // A server that continues from a snapshot writes the same records as the others.
        const from = cut % log.length;
        const first = createLedger({ verifyLicense: () => undefined });
        log.slice(0, from).forEach((bytes, at) => void first.apply(at + 1, bytes));
        const second = createLedger({ verifyLicense: () => undefined });
        const { records } = first.usage();
        await second.restore(first.snapshot());
        const rest = log.slice(from).flatMap((bytes, at) => second.apply(from + at + 1, bytes).lines);
        expect(rest).toEqual(lines.slice(records));
      }),
      { numRuns: process.env.LIC_LONG === '1' ? 200 : 20 },
    );
  });

  it('records a grant from start to end', () => {
    const fixture = new LedgerFixture([{ name: 'compare', version: '12.0', count: 1 }]);
    const [a, b] = [fixture.client('a'), fixture.client('b')];
    expect(added(fixture.run(a.checkoutCommand('compare')))).toEqual([
      { kind: 'granted', grant: 'g3', ...compare, ...taken },
    ]);
    const until = new Date(fixture.atMs + 5000).toISOString();
    const { version: _any, ...asked } = compare;
    const others = { user: 'user-b', host: 'host-b' };
    expect(added(fixture.run(b.checkoutCommand('compare', { waitMs: 5000 })))).toEqual([
      { kind: 'queued', place: 'q5', ...asked, ...others, until },
    ]);
    const since = new Date(fixture.atMs).toISOString();
    fixture.atMs += 1000;
    a.epoch = 1;
    expect(added(fixture.run({ kind: 'checkin', ...a.envelope(), grant: 'g3' }))).toEqual([
      { kind: 'ended', grant: 'g3', ...compare, ...free, since, reason: 'checkedIn' },
    ]);
    const granted = fixture.run({ kind: 'assign', entry: 'q5', epoch: 1 });
    expect(added(granted)).toMatchObject([{ kind: 'granted', ...compare, ...others, place: 'q5' }]);
    expect(parse(granted.lines[0]!).at).toBe(new Date(fixture.atMs).toISOString());
    const grants = [(added(granted)[0] as { readonly grant: string }).grant];
    expect(added(fixture.run({ kind: 'revoke', grants, reason: 'maintenance' }))).toMatchObject([
      { kind: 'ending', reason: 'revoked', note: 'maintenance' },
    ]);
    expect(added(fixture.run({ kind: 'settle', grants }))).toMatchObject([
      { kind: 'ended', reason: 'revoked', note: 'maintenance', since: new Date(fixture.atMs).toISOString() },
    ]);
  });

  it('has no second record of a request that is repeated', () => {
    const fixture = new LedgerFixture([{ name: 'compare', count: 1 }]);
    const a = fixture.client('a');
    a.take('compare');
    a.checkout('unknown');
    expect(fixture.run(a.checkoutCommand('compare', {}, 1)).lines).toEqual([]);
    expect(fixture.run(a.checkoutCommand('unknown', {}, 2)).lines).toEqual([]);
  });

  it('begins with the active license, and is absent before its ledger version', () => {
    const fixture = new LedgerFixture([{ name: 'compare', count: 1 }], { ledgerVersion: recoverVersion });
    expect(fixture.run(fixture.client('a').checkoutCommand('compare')).lines).toEqual([]);
    expect(fixture.ledger.usage()).toEqual({ records: 0, hash: chainStart, unsigned: 0, unsignedSinceMs: 0 });
    const raised = fixture.run({ kind: 'raiseVersion', ledgerVersion: termsVersion });
    expect(added(raised)).toMatchObject([{ kind: 'license', files: fixture.ledger.licenseTexts() }]);
    expect(parse(raised.lines[0]!)).toMatchObject({ n: 1, after: chainStart });
  });

  it('begins a file with each day', () => {
    const fixture = new LedgerFixture([{ name: 'compare', count: 9 }]);
    const a = fixture.client('a');
    a.take('compare');
    const { hash } = fixture.ledger.usage();
    fixture.atMs += 86_400_000;
    const { lines } = fixture.run({ kind: 'goodbye', ...a.envelope() });
    expect(lines).toMatchObject([{ n: 4, file: usageFileName(4, fixture.atMs) }]);
    expect(readUsageFileName(lines[0]!.file!)).toMatchObject({ first: 4 });
    expect(parse(lines[0]!).after).toBe(hash);
  });
});

describe('denials in the usage record', () => {
  const setUp = (ledgerVersion: number = ledgerVersions.current) => {
    const features = [
      { name: 'compare', count: 1 },
      { name: 'merge', count: 1 },
    ];
    const fixture = new LedgerFixture(features, { ledgerVersion });
    const a = fixture.client('a');
    a.take('merge');
    const ask = (count = 2, address?: string) =>
      added(fixture.run(a.checkoutCommand('compare', { count, ...(address && { address }) })));
    return { fixture, ask };
  };
  const denied = { kind: 'denied', code: 'COUNT_TOO_HIGH', feature: 'compare', count: 2, ...who };

  it('are aggregated while they are alike', () => {
    const { fixture, ask } = setUp();
    expect(ask()).toEqual([denied]);
    for (let i = 0; i < 5; i++) expect(ask()).toEqual([]);
    expect(ask(3)).toEqual([{ ...denied, count: 3 }]);
    fixture.atMs += ledgerLimits.denialsJoinedMs - 1;
    expect(ask()).toEqual([]);
    fixture.atMs += 1;
    expect(added(fixture.run({ kind: 'tick' }))).toEqual([{ ...denied, times: 6 }]);
    expect(ask()).toEqual([]);
    fixture.atMs += ledgerLimits.denialsJoinedMs;
    expect(added(fixture.run({ kind: 'tick' }))).toEqual([denied]);
    fixture.atMs += ledgerLimits.denialsJoinedMs;
    expect(added(fixture.run({ kind: 'tick' }))).toEqual([]);
    expect(ask()).toEqual([denied]);
  });

  it('are recorded individually up to a limit per address, then aggregated', { tags: 'slow' }, () => {
    const { fixture, ask } = setUp();
    const { denialsJoinedMs, denialsPerAddressMax } = ledgerLimits;
    let lines = 0;
    for (let i = 0; i < 3 * denialsPerAddressMax; i++) lines += ask(i + 2, '10.1.2.3').length;
    expect(lines).toBe(denialsPerAddressMax + 1);
    expect(ask(2, '10.1.2.4')).toHaveLength(1);
    fixture.atMs += denialsJoinedMs;
    const others = { ...denied, feature: '*', count: 1, user: '*', host: '10.1.2.3' };
    // One command ends only so many counts.
    const records = [...added(fixture.run({ kind: 'tick' })), ...added(fixture.run({ kind: 'tick' }))];
    expect(records).toEqual([{ ...others, times: 2 * denialsPerAddressMax - 1 }]);
  });

  it("keep the names of a service's users up to a higher limit, and take no room from others", { tags: 'slow' }, () => {
    const { fixture, ask } = setUp();
    const service = fixture.client('service');
    service.take('compare');
    const address = '10.1.2.3';
    const askFor = (user: string) =>
      added(fixture.run(service.checkoutCommand('compare', { count: 2, user, address })));
    const users = ledgerLimits.denialsPerAddressMax + 1;
    for (let i = 1; i < users; i++) askFor(`user-${i}`);
    expect(askFor('last')).toMatchObject([{ user: 'last', via: 'user-service' }]);
    expect(ask(2, address)).toMatchObject([denied]);
    for (const limit of ['serviceDenialsPerAddressMax', 'serviceDenialsJoinedMax'] as const) {
      limited(limit, users, () => {
        const result = fixture.run(service.checkoutCommand('compare', { count: 2, user: limit, address }));
        expect(added(result)).not.toContainEqual(expect.objectContaining({ user: limit }));
        return result.reply;
      });
    }
  });

  it('are bounded over all addresses, too', { tags: 'slow' }, async () => {
    const { fixture, ask } = setUp();
    const { denialsJoinedMax } = ledgerLimits;
    let lines = 0;
    for (let i = 0; i < 2 * denialsJoinedMax; i++) lines += ask(2, `10.1.${i >> 8}.${i % 256}`).length;
    expect(lines).toBe(denialsJoinedMax + 1);
    const copy = createLedger({ verifyLicense: () => undefined });
    await copy.restore(fixture.ledger.snapshot());
    fixture.atMs += ledgerLimits.denialsJoinedMs;
    const later = fixture.run({ kind: 'tick' });
    expect(copy.apply(fixture.index, fixture.log.at(-1)!)).toEqual(later);
    ask(3, '10.1.2.3');
    copy.apply(fixture.index, fixture.log.at(-1)!);
    expect(copy.hash()).toBe(fixture.ledger.hash());
  });

  it('are all recorded individually before ledger version 6', { tags: 'slow' }, () => {
    const { ask } = setUp(boundedDenialsVersion - 1);
    ask();
    ask();
    let records: object[] = [];
    for (let i = 0; i < ledgerLimits.denialsJoinedMax; i++) records = ask(i + 3);
    expect(records).toEqual([denied, { ...denied, count: ledgerLimits.denialsJoinedMax + 2 }]);
  });
});

describe('a signature', () => {
  const setUp = () => {
    const fixture = new LedgerFixture([{ name: 'compare', count: 9 }]);
    const key = fixture.ledger.license()!.servers[0]!.key;
    const sign = (of = fixture.ledger.usage(), by = key): Unstamped => {
      return { kind: 'sign', signed: of.records, head: of.hash, key: by, signature: 'A'.repeat(86) };
    };
    return { fixture, sign };
  };

  it('covers the records before it', () => {
    const { fixture, sign } = setUp();
    const head = fixture.ledger.usage();
    expect(head).toMatchObject({ records: 2, unsigned: 2, unsignedSinceMs: fixture.atMs });
    const command = sign();
    const { kind: _kind, ...fields } = command as { readonly kind: string };
    expect(added(fixture.run(command))).toEqual([{ kind: 'signed', ...fields }]);
    expect(fixture.ledger.usage()).toMatchObject({ records: 3, unsigned: 0, unsignedSinceMs: 0 });
  });

  it('does not cover records added while it was being made', () => {
    const { fixture, sign } = setUp();
    const command = sign();
    fixture.client('a').take('compare');
    fixture.atMs += 1000;
    fixture.run(command);
    expect(fixture.ledger.usage()).toMatchObject({ records: 4, unsigned: 1, unsignedSinceMs: fixture.atMs });
    fixture.run(sign());
    expect(fixture.ledger.usage()).toMatchObject({ unsigned: 0 });
  });

  it('is refused where it covers nothing, or something else', () => {
    const { fixture, sign } = setUp();
    const { records, hash } = fixture.ledger.usage();
    const code = (command: Unstamped) => fixture.reply(command);
    expect(code(sign({ ...fixture.ledger.usage(), hash: 'f'.repeat(64) }))).toMatchObject({ code: 'OTHER_RECORD' });
    expect(code(sign({ ...fixture.ledger.usage(), records: records + 1 }))).toMatchObject({ code: 'OTHER_RECORD' });
    expect(code(sign(undefined, 'ed25519:x'))).toMatchObject({ code: 'UNKNOWN_SERVER' });
    expect(fixture.ledger.usage()).toMatchObject({ records, hash });
    fixture.run(sign());
    expect(code(sign())).toMatchObject({ code: 'SIGNED_ALREADY' });
    expect(new LedgerFixture([{ name: 'a', count: 1 }], { ledgerVersion: recoverVersion }).reply(sign())).toMatchObject(
      {
        code: 'LEDGER_VERSION',
      },
    );
  });
});

it.each([
  [recordedProjectsVersion - 1, 0],
  [recordedProjectsVersion, 2],
])('with ledger version %i the project is in %i records of a grant and a borrow', (ledgerVersion, records) => {
  const borrow = { longestSeconds: 30 * 86_400, countMax: 1 };
  const fixture = new LedgerFixture([{ name: 'compare', count: 2, borrow }], { ledgerVersion });
  const client = fixture.client('a', { project: 'bridge' });
  client.checkout('compare');
  client.borrow('compare');
  expect(fixture.pool('compare')).toMatchObject({ inUse: 2, borrowed: 1 });
  expect(recordOf(fixture.log).filter(({ line }) => line.includes('"project":"bridge"'))).toHaveLength(records);
});
