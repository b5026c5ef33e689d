import { generatedInput } from '@lic/testkit';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { ledgerVersions } from '../contract/ledger-versions.ts';
import { ledgerLimits } from '../contract/limits.ts';
import { createLedger } from '../create-ledger.ts';
import type { Ledger } from '../ledger.ts';
import { kinds } from '../state/record-kinds.ts';
import { LedgerFixture } from '../testing/ledger-fixture.ts';
import { eventArbitrary, RandomRun } from '../testing/random-run.ts';

const empty = () => createLedger({ verifyLicense: () => undefined });

async function taken(ledger: Ledger): Promise<Uint8Array[]> {
  const chunks: Uint8Array[] = [];
  for await (const chunk of ledger.snapshot()) chunks.push(chunk);
  return chunks;
}

async function* given(...chunks: readonly Uint8Array[]): AsyncGenerator<Uint8Array> {
  yield* chunks;
}

/** All views of a ledger. */
function shown(ledger: Ledger) {
  return {
    hash: ledger.hash(),
    summary: ledger.summary(),
    license: ledger.licenseText(),
    pools: ledger.pools(),
    grants: [...ledger.grants()],
    ending: [...ledger.endingGrants()],
    sessions: [...ledger.sessionIds()].map((id) => [ledger.session(id), ledger.grantsOf(id), ledger.queueOf(id)]),
    heads: ledger.queueHeads(),
    deadline: ledger.nextDeadlineMs(),
    bounds: [ledger.shortestHoldMs(), ledger.longestHoldMs(), ledger.longestLeaseMs()],
  };
}

/** A fixture with some sessions; each holds `grantsEach`. */
function populated(sessions: number, grantsEach: number): LedgerFixture {
  const fixture = new LedgerFixture([{ name: 'compare', count: 'uncounted' }]);
  for (let i = 0; i < sessions; i++) {
    const client = fixture.client(`c${i}`);
    for (let n = 0; n < grantsEach; n++) {
      client.awaited = client.seq + 1;
      client.take('compare');
    }
  }
  return fixture;
}

describe('a snapshot', () => {
  it('restores to the same state, and to the same answers from there on', { tags: 'guarantee' }, async () => {
    const events = fc.array(eventArbitrary, { maxLength: 120, size: 'max' });
    await fc.assert(
      fc.asyncProperty(events, fc.nat(120), async (all, at) => {
        const random = new RandomRun();
        for (const event of all.slice(0, at)) random.apply(event);
        const copy = empty();
        await copy.restore(random.fixture.ledger.snapshot());
        expect(shown(copy)).toEqual(shown(random.fixture.ledger));
        const { index } = random.fixture;
        for (const event of all.slice(at)) random.apply(event);
        for (let i = index; i < random.fixture.index; i++) copy.apply(i + 1, random.fixture.log[i]!);
        expect(shown(copy)).toEqual(shown(random.fixture.ledger));
      }),
      { numRuns: 60 },
    );
  });

  it('is of the moment of the call, although commands are applied while it is taken', { tags: 'slow' }, async () => {
    const fixture = populated(3000, 2);
    const frozen = shown(fixture.ledger);
    const snapshot = fixture.ledger.snapshot();
    const chunks: Uint8Array[] = [];
    let next = 0;
    // The commands between two chunks change, end and create records both before and after the snapshot's position.
    for await (const chunk of snapshot) {
      chunks.push(chunk);
      for (let i = 0; i < 300; i++, next++) {
        const [ended] = fixture.ledger.grantsOf(fixture.client(`c${(next * 7) % 3000}`).session);
        const client = fixture.client(`c${(next * 7) % 3000}`);
        Object.assign(client, { epoch: 1, seq: 2 });
        if (ended !== undefined) client.checkin(ended.id);
        fixture.client(`new${next}`).take('compare');
      }
    }
    expect(chunks.length).toBeGreaterThan(5);
    const copy = empty();
    await copy.restore(given(...chunks));
    expect(shown(copy)).toEqual(frozen);
    expect(shown(fixture.ledger)).not.toEqual(frozen);
  });

  it('continues the denial of checkouts that a smaller license cannot serve', { tags: 'slow' }, async () => {
    const fixture = new LedgerFixture([{ name: 'cad', count: 2 }]);
    fixture.client('holder').take('cad', { count: 2 });
    for (let at = 0; at <= ledgerLimits.endsPerCommandMax; at++)
      fixture.client(`c${at}`).checkout('cad', { count: 2, waitMs: 60_000 });
    fixture.install([{ name: 'cad', count: 1 }]);
    const copy = empty();
    await copy.restore(fixture.ledger.snapshot());
    expect(copy.summary().queued).toBe(1);
    const result = fixture.run({ kind: 'tick' });
    expect(copy.apply(fixture.index, fixture.log.at(-1)!)).toEqual(result);
    expect(copy.summary().queued).toBe(0);
  });

  it('works for an uninitialized ledger', async () => {
    const copy = empty();
    await copy.restore(empty().snapshot());
    expect(shown(copy)).toEqual(shown(empty()));
  });

  it('comes in chunks of at most 256 KiB, and takes at most 60 bytes per grant', { tags: 'slow' }, async () => {
    const fixture = populated(2000, 5);
    const chunks = await taken(fixture.ledger);
    const bytes = chunks.reduce((sum, { length }) => sum + length, 0);
    expect(Math.max(...chunks.map(({ length }) => length))).toBeLessThanOrEqual(256 * 1024);
    // This includes the sessions, although the promised size does not.
    expect(bytes / 10_000).toBeLessThan(60);
  });

  it('can be split into different chunks', async () => {
    const ledger = populated(50, 2).ledger;
    const bytes = Buffer.concat(await taken(ledger));
    for (const size of [1, 7, 1000, bytes.length]) {
      const pieces: Uint8Array[] = [];
      for (let at = 0; at < bytes.length; at += size) pieces.push(bytes.subarray(at, at + size));
      const copy = empty();
      await copy.restore(given(...pieces));
      expect(copy.hash()).toBe(ledger.hash());
    }
  });

  it('releases its state when abandoned, or when too many later ones start', async () => {
    const fixture = populated(20, 1);
    const left = fixture.ledger.snapshot();
    for await (const _chunk of left) break;
    const begun = Array.from({ length: ledgerLimits.snapshotsMax + 1 }, () => fixture.ledger.snapshot());
    fixture.client('c0').resume('r');
    const whole = async (snapshot: AsyncIterable<Uint8Array>) => {
      for await (const _chunk of snapshot);
    };
    await expect(whole(begun[0]!)).rejects.toMatchObject({ code: 'SNAPSHOT_BROKEN_OFF' });
    for (const snapshot of begun.slice(1)) await whole(snapshot);
  });
});

describe('restore', () => {
  const damaged = async (change: (bytes: Buffer) => Uint8Array) => {
    const source = new LedgerFixture([{ name: 'compare', count: 2, version: '12.0' }]);
    const [a, b] = [source.client('a'), source.client('b')];
    a.take('compare', { count: 2 });
    b.checkout('compare', { waitMs: 60_000 });
    b.checkout('unknown');
    source.client('c').checkout('unknown');
    source.run({ kind: 'reclaim', session: source.client('c').session, silentMs: 1e9 });
    return change(Buffer.concat(await taken(source.ledger)));
  };
  const target = populated(3, 1).ledger;
  const before = shown(target);
  const refuses = async (bytes: Uint8Array, code = 'SNAPSHOT_INVALID') => {
    await expect(target.restore(given(bytes))).rejects.toMatchObject({ code });
    expect(shown(target)).toEqual(before);
  };

  it('refuses a snapshot that is cut short at any place, and leaves the state as it was', {
    tags: 'slow',
  }, async () => {
    const whole = await damaged((bytes) => bytes);
    for (let length = 0; length < whole.length; length += 13) await refuses(whole.subarray(0, length));
    await refuses(whole.subarray(0, whole.length - 1));
    await refuses(Buffer.concat([whole, Buffer.from([0])]));
    await refuses(Buffer.concat([whole, whole]));
  });

  it('refuses one with a bit wrong in any of its bytes', { tags: 'slow' }, async () => {
    const whole = await damaged((bytes) => bytes);
    for (let at = 0; at < whole.length; at++) {
      const flipped = Buffer.from(whole);
      flipped[at]! ^= 1 << (at % 8);
      const refusal = await target.restore(given(flipped)).catch((error: { code: string }) => error.code);
      expect(['SNAPSHOT_INVALID', 'LEDGER_VERSION']).toContain(refusal ?? `accepted with byte ${at} wrong`);
    }
    expect(shown(target)).toEqual(before);
  });

  it('generated input: refuses one with bytes cut out, added or replaced', { tags: 'slow' }, async () => {
    const whole = Buffer.from(await damaged((bytes) => bytes));
    const edit = fc.tuple(fc.nat(whole.length), fc.nat(12), fc.uint8Array({ maxLength: 12 }));
    const property = fc.asyncProperty(fc.array(edit, { minLength: 1, maxLength: 4 }), async (edits) => {
      let bytes = whole;
      for (const [at, removed, added] of edits)
        bytes = Buffer.concat([bytes.subarray(0, at), added, bytes.subarray(at + removed)]);
      fc.pre(!bytes.equals(whole));
      const code = expect.stringMatching(/^(SNAPSHOT_INVALID|LEDGER_VERSION)$/) as string;
      await expect(target.restore(given(bytes))).rejects.toMatchObject({ code });
    });
    await fc.assert(property, generatedInput(process.env, 300));
    expect(shown(target)).toEqual(before);
  });

  it('refuses data that is not a snapshot', async () => {
    await refuses(new Uint8Array(0));
    await refuses(Buffer.from('PK\u0003\u0004 surely something else'));
    await refuses(new Uint8Array(300).fill(255));
  });

  it('reports a later format or ledger version', async () => {
    // After the block's length and the magic: the format; after the hash and a count of each kind: the ledger version.
    const formatAt = 4 + 1 + 'lic ledger'.length;
    await refuses(await damaged((bytes) => bytes.fill(9, formatAt, formatAt + 1)), 'LEDGER_VERSION');
    const versionAt = formatAt + 1 + 33 + Object.keys(kinds).length;
    await refuses(
      await damaged((bytes) => bytes.fill(ledgerVersions.max + 1, versionAt, versionAt + 1)),
      'LEDGER_VERSION',
    );
  });

  it('refuses a snapshot that marks a licensed pool as removed', async () => {
    const whole = Buffer.from(await damaged((bytes) => bytes));
    // The second block has the one pool: its last byte says whether it is removed.
    const poolsAt = 4 + whole.readUInt32LE(0);
    whole[poolsAt + 3 + whole.readUInt32LE(poolsAt)] = 1;
    await refuses(whole);
  });

  it('propagates errors of the chunk source', async () => {
    const failing = (async function* () {
      yield new Uint8Array(1);
      throw new Error('the disk is gone');
    })();
    await expect(target.restore(failing)).rejects.toThrow('the disk is gone');
  });
});
