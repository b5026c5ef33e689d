import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import {
  administratorsVersion,
  boundedDenialsVersion,
  recoverVersion,
  termsVersion,
} from './contract/ledger-versions.ts';
import { ledgerLimits } from './contract/limits.ts';
import { createLedger } from './create-ledger.ts';
import type { Ledger } from './ledger.ts';
import { anyHash, type CheckoutOptions, LedgerFixture, licenseText, startMs } from './testing/ledger-fixture.ts';

/** A log, and the snapshot and hash that the released code computed from it. */
interface Known {
  readonly log: readonly Uint8Array[];
  readonly snapshot: string;
  readonly hash: string;
}

function knownOf(version: number): Known {
  const file = new URL(`./testing/ledger-version-${version}.json`, import.meta.url);
  const known = JSON.parse(readFileSync(file, 'utf8')) as Omit<Known, 'log'> & { readonly log: readonly string[] };
  return { ...known, log: known.log.map((text) => new TextEncoder().encode(text)) };
}

const empty = () => createLedger({ verifyLicense: () => undefined });

async function* chunk(bytes: Uint8Array): AsyncGenerator<Uint8Array> {
  yield bytes;
}

async function bytesOf(ledger: Ledger): Promise<string> {
  const chunks: Uint8Array[] = [];
  for await (const one of ledger.snapshot()) chunks.push(one);
  return Buffer.concat(chunks).toString('base64');
}

async function restored({ snapshot }: Known): Promise<Ledger> {
  const ledger = empty();
  await ledger.restore(chunk(Buffer.from(snapshot, 'base64')));
  return ledger;
}

function run(ledger: Ledger, command: object) {
  return ledger.apply(1, new TextEncoder().encode(JSON.stringify({ at: startMs + 5000, ...command }))).reply;
}

const [first, second, fifth] = [knownOf(1), knownOf(2), knownOf(5)];

describe.each([
  [1, first, { grants: 3, queued: 2, recoveredAtMs: null }],
  [2, second, { grants: 3, queued: 1, recoveredAtMs: startMs + 2000 }],
  [5, fifth, { grants: 5, queued: 0, recoveredAtMs: null }],
])('ledger version %d', (version, known, summary) => {
  it('is applied and written compatibly with the code of that version', async () => {
    const ledger = empty();
    for (const [at, bytes] of known.log.entries()) ledger.apply(at + 1, bytes);
    expect(ledger.summary()).toMatchObject({ ledgerVersion: version, ...summary });
    expect(ledger.hash()).toBe(known.hash);
    expect(await bytesOf(ledger)).toBe(known.snapshot);
  });

  it('is read from a snapshot of that time', async () => {
    const ledger = await restored(known);
    expect(ledger.hash()).toBe(known.hash);
    expect(await bytesOf(ledger)).toBe(known.snapshot);
  });

  it('continues under the newest version with all its state, from the log as from a snapshot', async () => {
    const [one, other] = [empty(), await restored(known)];
    for (const [at, bytes] of known.log.entries()) one.apply(at + 1, bytes);
    for (const ledger of [one, other]) {
      for (const next of [recoverVersion, termsVersion, boundedDenialsVersion, administratorsVersion].filter(
        (one) => one > version,
      ))
        expect(run(ledger, { kind: 'raiseVersion', ledgerVersion: next })).toEqual({ kind: 'ok' });
      run(ledger, { kind: 'tick' });
    }
    expect(other.hash()).toBe(one.hash());
    expect([...other.grants()]).toEqual([...one.grants()]);
    const copy = empty();
    await copy.restore(one.snapshot());
    expect(copy.hash()).toBe(one.hash());
    expect(copy.summary()).toEqual(one.summary());
  });
});

describe('ledger versions before the terms', () => {
  it.each([1, 2])('ignores checkout fields of later terms, as the code of version %d does', (version) => {
    const checkedOut = (request: CheckoutOptions) => {
      const fixture = new LedgerFixture([{ name: 'compare', count: 1 }], { ledgerVersion: version });
      fixture.client('a').take('compare', request);
      fixture.client('b').checkout('compare', { waitMs: 60_000, ...request });
      fixture.run({ kind: 'raiseVersion', ledgerVersion: termsVersion });
      return fixture.ledger.hash();
    };
    expect(checkedOut({ releasedAt: 'no date', display: ':0', shareKey: 'k' })).toBe(checkedOut({}));
  });
});

describe('ledger versions before large licenses', () => {
  const named = (count: number) => Array.from({ length: count }, (_, at) => ({ name: `feature-${at}`, count: 1 }));
  const { smallLicenseCharsMax, smallLicenseFeaturesMax } = ledgerLimits;
  const padded = (chars: number, id = 'license-1') =>
    licenseText([{ name: 'compare', count: 3 }], { id }).padEnd(chars);
  const install = (license: string, others?: readonly string[]) => ({
    kind: 'install',
    license,
    licenseHash: anyHash,
    ...(others && { others }),
  });
  const opened = (ledgerVersion: number) =>
    new LedgerFixture([{ name: 'compare', count: 1 }], { ledgerVersion }).ledger;

  it('treat a longer license as an invalid command, so license time does not advance', async () => {
    const ledger = opened(recoverVersion);
    const before = ledger.hash();
    const long = padded(smallLicenseCharsMax + 1);
    for (const command of [install(long), install(padded(0, 'license-2'), [long])]) {
      expect(ledger.installRefusal(command)).toMatchObject({ code: 'LEDGER_VERSION' });
      expect(run(ledger, command)).toMatchObject({ kind: 'rejected', code: 'BAD_COMMAND' });
      expect(ledger.hash()).toBe(before);
    }
    expect(run(ledger, install(padded(smallLicenseCharsMax)))).toEqual({ kind: 'ok' });
    expect(run(ledger, { kind: 'raiseVersion', ledgerVersion: termsVersion })).toEqual({ kind: 'ok' });
    expect(run(ledger, install(long))).toEqual({ kind: 'ok' });
    const copy = empty();
    await copy.restore(ledger.snapshot());
    expect([copy.hash(), copy.licenseText()]).toEqual([ledger.hash(), long]);
    expect(run(ledger, install(padded(ledgerLimits.licenseCharsMax + 1)))).toMatchObject({ code: 'BAD_COMMAND' });
  });

  it('refuse a license with more features than their code can read', { tags: 'slow' }, () => {
    const ledger = opened(recoverVersion);
    const many = install(licenseText(named(smallLicenseFeaturesMax + 1)));
    expect(run(ledger, many)).toMatchObject({ kind: 'rejected', code: 'LEDGER_VERSION' });
    expect(run(ledger, install(licenseText(named(smallLicenseFeaturesMax))))).toEqual({ kind: 'ok' });
    expect(run(ledger, { kind: 'raiseVersion', ledgerVersion: termsVersion })).toEqual({ kind: 'ok' });
    expect(run(ledger, many)).toEqual({ kind: 'ok' });
  });

  it('cannot be initialized with a large license', () => {
    const license = padded(smallLicenseCharsMax + 1);
    const openedWith = (ledgerVersion: number) =>
      new LedgerFixture([], { license, ledgerVersion }).ledger.summary().licenseHash;
    expect(openedWith(recoverVersion)).toBeNull();
    expect(openedWith(termsVersion)).toBe(anyHash);
  });
});

it.each([3, 4])(
  'ledger version %d was never released: it is refused, and the log is not applied any further',
  async (ledgerVersion) => {
    const ledger = await restored(first);
    const bytes = new TextEncoder().encode(JSON.stringify({ kind: 'raiseVersion', at: startMs + 5000, ledgerVersion }));
    await expect(ledger.prepare(bytes)).rejects.toMatchObject({ code: 'LEDGER_VERSION' });
    expect(ledger.apply(1, bytes).reply).toMatchObject({ kind: 'rejected', code: 'LEDGER_VERSION' });
  },
);

describe('ledger version 1', () => {
  it('refuses terms of a later version until the version is raised', async () => {
    const ledger = await restored(first);
    const features = [{ name: 'compare', count: 3, version: '12.0', expiresAt: '2027-01-01', graceDays: 5 }];
    const install = { kind: 'install', license: licenseText(features), licenseHash: anyHash };
    expect(run(ledger, install)).toMatchObject({ kind: 'rejected', code: 'LEDGER_VERSION' });
    expect(ledger.license()?.features).toHaveLength(3);
    expect(run(ledger, { kind: 'raiseVersion', ledgerVersion: recoverVersion })).toEqual({ kind: 'ok' });
    expect(run(ledger, install)).toMatchObject({ kind: 'rejected', code: 'LEDGER_VERSION' });

    expect(run(ledger, { kind: 'raiseVersion', ledgerVersion: termsVersion })).toEqual({ kind: 'ok' });
    expect(run(ledger, install)).toEqual({ kind: 'ok' });
    expect(ledger.license()?.features).toHaveLength(1);
  });

  it('can initialize a ledger while other servers know no later version', () => {
    const features = [{ name: 'compare', count: 1, expiresAt: '2027-01-01', graceDays: 5 }];
    expect(new LedgerFixture(features, { ledgerVersion: 1 }).ledger.license()).toBeNull();
    expect(new LedgerFixture([{ name: 'compare', count: 1 }], { ledgerVersion: 1 }).ledger.license()).not.toBeNull();
  });
});
