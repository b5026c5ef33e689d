import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { allSteps } from '../../steps/all-steps.ts';
import { applyCommand } from '../apply/apply-command.ts';
import { decodeCommand } from '../commands/command-codec.ts';
import { LedgerFixture } from '../testing/ledger-fixture.ts';
import { eventArbitrary, RandomRun } from '../testing/random-run.ts';
import { LedgerState } from './ledger-state.ts';
import { writeRecord } from './record-fields.ts';
import { kinds } from './record-kinds.ts';
import type { LedgerRecord } from './records.ts';
import { MultisetHash, RecordHash } from './state-hash.ts';

function setPolicy(state: LedgerState, text: string, json: string): void {
  state.adoptPolicy(allSteps(state.indexPolicy(text, json)));
}

it('hashes a long text in steps as it does in one step', () => {
  const text = 'äb€'.repeat(50_001);
  const digestBy = (add: (hash: RecordHash) => unknown): string => {
    const hash = new RecordHash();
    hash.begin();
    add(hash);
    hash.end();
    return new MultisetHash().hexWith(hash);
  };
  expect(digestBy((hash) => allSteps(hash.textInSteps(text)))).toBe(digestBy((hash) => hash.text(text)));
});

function stateOf(log: readonly Uint8Array[]): LedgerState {
  const state = new LedgerState();
  for (const bytes of log) applyCommand(state, decodeCommand(bytes));
  return state;
}

function recordsOf(state: LedgerState): LedgerRecord[] {
  return Object.values(kinds).flatMap((kind) => [...state.table(kind).walk()]);
}

const emptyPolicy = JSON.stringify({ groups: {}, hostGroups: {}, rules: [] });

/** Computes the hash of the records alone, by summing all of them. */
function sumOf(records: readonly LedgerRecord[]): string {
  const sum = new MultisetHash();
  const hash = new RecordHash();
  for (const record of records) {
    hash.begin();
    hash.uint(record.kind);
    writeRecord(hash, record);
    hash.end();
    sum.add(hash);
  }
  hash.begin();
  return sum.hexWith(hash);
}

describe('the state hash (I9)', () => {
  it('updated incrementally equals the hash of all records', { tags: 'slow' }, () => {
    fc.assert(
      fc.property(fc.array(eventArbitrary, { maxLength: 120, size: 'max' }), (events) => {
        const random = new RandomRun();
        for (const event of events) random.apply(event);
        const state = stateOf(random.fixture.log);
        expect(state.hash()).toBe(random.fixture.ledger.hash());
        // The same state without its history: another ledger whose sum begins with these records.
        const bare = new LedgerState();
        for (const record of recordsOf(state).reverse()) bare.add(record);
        bare.settle();
        Object.assign(bare, globalsOf(state));
        bare.formerLicenseHashes = state.formerLicenseHashes;
        bare.earlierSettings = state.earlierSettings;
        bare.openingWait = state.openingWait;
        Object.assign(bare.usage, state.usage);
        Object.assign(bare.steps, { ...state.steps, all: state.steps.all, isDueEarlier: bare.steps.isDueEarlier });
        for (const [key, sinceMs] of state.roleSinceMs) bare.roleSinceMs.set(key, sinceMs);
        if (state.license !== null)
          bare.setLicense(
            { license: state.license, licenses: [] },
            { license: state.licenseText, licenseHash: state.licenseHash },
          );
        if (state.policyJson !== '') setPolicy(bare, state.policyText, state.policyJson);
        for (const server of state.drained) bare.drained.add(server);
        for (const [name, one] of state.administrators) bare.administrators.set(name, one);
        for (const [server, id] of state.ownActions) bare.ownActions.set(server, id);
        expect(bare.hash()).toBe(state.hash());
      }),
      { numRuns: 60 },
    );
  });

  it('is the same in all versions, also for texts longer than its buffer', () => {
    const hash = new RecordHash();
    hash.begin();
    hash.uint(7);
    hash.uint(2 ** 41 + 5);
    hash.text('a'.repeat(1_001));
    hash.uint(Number.MAX_SAFE_INTEGER);
    hash.text('é☃');
    hash.end();
    const sum = new MultisetHash();
    sum.add(hash);
    hash.begin();
    expect(sum.hexWith(hash)).toBe('b5c1c78ee84429ea543af0a2f3063ed8');
  });

  it('differs where any field of any record does', { tags: 'slow' }, () => {
    const records = recordsOfAllKinds();
    const sums = new Set([sumOf(records)]);
    let variants = 1;
    records.forEach((record, at) => {
      for (const changed of variantsOf(record)) {
        sums.add(sumOf(records.with(at, changed)));
        variants++;
      }
      sums.add(sumOf(records.toSpliced(at, 1)));
      variants++;
    });
    expect(variants).toBeGreaterThan(200);
    expect(sums.size).toBe(variants);
  });

  it('differs where time, license, settings, openness, serial, version, drains or the usage record do', {
    tags: 'slow',
  }, () => {
    const base = stateOf(new RandomRun().fixture.log);
    const hashes = new Set([base.hash()]);
    const changes: readonly ((state: LedgerState) => void)[] = [
      (state) => state.timeMs++,
      (state) => state.serial++,
      (state) => state.version++,
      (state) => state.formedAtMs++,
      (state) => state.recoveredAtMs++,
      (state) => state.leaseExtensionMs++,
      (state) => state.steps.ranMs++,
      (state) => state.steps.resets++,
      (state) => void Object.assign(state.steps, { all: [] }),
      (state) => void Object.assign(state, { isOpen: false }),
      (state) => void Object.assign(state, { settings: { ...state.settings!, drift: 0.02 } }),
      (state) => void Object.assign(state, { earlierSettings: { longest: state.settings, shortestHoldMs: 1 } }),
      (state) => void state.drained.add('ed25519:x'),
      (state) => void state.administrators.set('ann', { name: 'ann', key: 'ed25519:x', role: 'viewer' }),
      (state) => void state.ownActions.set('ed25519:x', 'a1'),
      (state) => void state.supersededBy.set('old', 'new'),
      (state) => state.usage.records++,
      (state) => void Object.assign(state.usage, { hash: 'f'.repeat(64) }),
      (state) => state.usage.atMs++,
      (state) => state.usage.unsigned++,
      (state) => state.usage.unsignedSinceMs++,
      (state) => setPolicy(state, 'policy: 1', emptyPolicy),
      (state) => setPolicy(state, 'policy: 1 ', emptyPolicy),
      (state) =>
        state.setLicense(
          { license: state.license!, licenses: [] },
          { license: `${state.licenseText} `, licenseHash: state.licenseHash },
        ),
      (state) =>
        state.setLicense(
          { license: state.license!, licenses: [] },
          { license: state.licenseText, licenseHash: 'f'.repeat(64) },
        ),
      (state) => {
        const { licenseText: license, licenseHash } = state;
        state.setLicense({ license: state.license!, licenses: [] }, { license, others: [license], licenseHash });
      },
    ];
    for (const change of changes) {
      const state = stateOf(new RandomRun().fixture.log);
      change(state);
      hashes.add(state.hash());
    }
    expect(hashes.size).toBe(changes.length + 1);
  });
});

describe('the hash of one record', () => {
  const lanes = (write: (hash: RecordHash) => void) => {
    const hash = new RecordHash();
    hash.begin();
    write(hash);
    hash.end();
    return [hash.lane0, hash.lane1, hash.lane2, hash.lane3].join();
  };

  it('distinguishes records of the same shape, whatever their values', { tags: 'slow' }, () => {
    const seen = new Map<string, string>();
    const number = fc.oneof(fc.nat(3), fc.maxSafeNat(), fc.constantFrom(2 ** 32, 2 ** 32 + 1, 2 ** 31));
    const text = fc.oneof(fc.string({ maxLength: 4 }), fc.constantFrom('', '\0', '\0\0', 'a\0'));
    fc.assert(
      fc.property(number, text, text, number, (first, one, two, last) => {
        const sum = lanes((hash) => {
          hash.uint(first);
          hash.text(one);
          hash.name(two);
          hash.uint(last);
        });
        const record = JSON.stringify([first, one, two, last]);
        expect(seen.get(sum) ?? record).toBe(record);
        seen.set(sum, record);
      }),
      { numRuns: 2000 },
    );
  });

  it('spreads over all lanes: neighbours share no lane', () => {
    const perLane = [new Set<string>(), new Set<string>(), new Set<string>(), new Set<string>()];
    for (let i = 0; i < 5000; i++) {
      const parts = lanes((hash) => hash.uint(i)).split(',');
      parts.forEach((part, lane) => {
        perLane[lane]!.add(part);
      });
    }
    // 5000 random values out of 2^32 are expected to collide 0.003 times.
    for (const lane of perLane) expect(lane.size).toBeGreaterThan(4990);
  });
});

/** The records of the first random run that has some of every kind at its end. */
function recordsOfAllKinds(): LedgerRecord[] {
  const travel = new LedgerFixture([{ name: 'cad', count: 1, borrow: { longestSeconds: 3600, countMax: 1 } }]);
  travel.client('ann').borrow('cad');
  travel.step(86_400_000, 'agreed');
  const lapsed = [...stateOf(travel.log).lapsedBorrows.walk()];
  // Few runs have all kinds, so the search begins at a seed that did.
  for (let seed = 199; seed <= 500; seed++) {
    const random = new RandomRun();
    for (const event of fc.sample(eventArbitrary, { seed, numRuns: 300 })) random.apply(event);
    // Ensures that the run ends with a queued checkout.
    for (const what of ['opened', 'checkout', 'wait', 'wait'] as const)
      for (const who of [0, 1, 2, 3, 4]) random.apply({ what, who, pick: 1, laterMs: 0 });
    const records = [...recordsOf(stateOf(random.fixture.log)), ...lapsed];
    if (new Set(records.map(({ kind }) => kind)).size === Object.values(kinds).length) return records;
  }
  throw new Error('no random run ends with a record of every kind: is there one that none of its events makes?');
}

function globalsOf(state: LedgerState) {
  const { version, serial, timeMs, isOpen, formedAtMs, recoveredAtMs, leaseExtensionMs, settings } = state;
  return { version, serial, timeMs, isOpen, formedAtMs, recoveredAtMs, leaseExtensionMs, settings };
}

/** The record with one field of its canonical form changed, for each of them. */
function variantsOf(record: LedgerRecord): LedgerRecord[] {
  const derived = [
    'kind',
    'isDirty',
    'isLive',
    'previous',
    'next',
    'heapIndex',
    'outcomes',
    'leases',
    'releasedAtMs',
    'priority',
    'isBooking',
  ];
  const derivedOf: Record<number, readonly string[]> = {
    [kinds.pool]: [
      'count',
      'overdraft',
      'overdraftMax',
      'parts',
      'isUsable',
      'isOver',
      'expiresAtMs',
      'supportEndMs',
      'sharedBy',
      'sharersMax',
      'lingerMs',
      'minimumMs',
      'holders',
      'names',
      'lingers',
      'borrow',
      'borrows',
      'borrowed',
      'booked',
      'vendorData',
      'leaseSeconds',
      'leaseMs',
      'holdMs',
      'endsOnDisconnect',
      'awaitsLease',
      'inUse',
      'grants',
      'waiting',
      'covered',
      'coveredGrants',
      'isOfTokens',
      'seatNames',
      'atLimit',
    ],
    [kinds.meter]: ['endMs'],
    [kinds.session]: ['grants', 'queued', 'results', 'unreported', 'firstResult', 'lastResult'],
  };
  // Optional fields must affect the hash if they are present.
  const rare =
    record.kind === kinds.grant
      ? { covered: undefined, share: undefined, endsOnDisconnect: false, isOverdraft: false }
      : {};
  return Object.entries({ ...rare, ...record }).flatMap(([field, value]) => {
    if ([...derived, ...(derivedOf[record.kind] ?? [])].includes(field)) return [];
    const other = otherThan(record, field, value);
    return other === undefined ? [] : [{ ...record, [field]: other }];
  });
}

function otherThan(record: LedgerRecord, field: string, value: unknown): unknown {
  // Only ends have a grant.
  if (record.kind === kinds.result && record.type !== 'ended' && field === 'grant') return undefined;
  // Only a queue entry with a key has this field.
  if (record.kind === kinds.queued && record.booking === undefined && field === 'keepsFromMs') return undefined;
  if (field === 'booking') return 'f'.repeat(64);
  if (typeof value === 'number') return value + 1;
  if (typeof value === 'boolean') return !value;
  if (field === 'reason' || field === 'endingReason') return value === undefined ? undefined : 'idle';
  if (field === 'per') return 'once';
  if (field === 'type') return value === 'done' ? 'denied' : 'done';
  if (field === 'version') return { text: '7.7', key: '7.7', parts: [7, 7] };
  if (field === 'share') return value === undefined ? { serial: 9999, key: 'k' } : undefined;
  if (field === 'session' || field === 'pool') return { ...(value as object), serial: 9999 };
  if (field === 'feature') return { name: 'zzz' };
  if (field === 'covered') return { feature: 'zzz', version: { text: '7.7', key: '7.7', parts: [7, 7] }, price: 1 };
  // Skips unused fields: the text of other kinds of result, and the note of a grant that is not ending.
  if (record.kind === kinds.result && record.type !== 'denied' && record.type !== 'refused' && field === 'text')
    return undefined;
  if (field === 'endingNote' && 'endingReason' in record && record.endingReason === undefined) return undefined;
  return typeof value === 'string' ? `${value}x` : undefined;
}

it('tells long texts apart that differ in one character, wherever it is', () => {
  const texts = [0, 1, 509, 510, 511, 512, 1000].map((at) => `${'a'.repeat(at)}b`.padEnd(1001, 'a'));
  const digests = texts.map((text) => {
    const hash = new RecordHash();
    hash.begin();
    hash.text(text);
    hash.end();
    return new MultisetHash().hexWith(hash);
  });
  expect(new Set(digests).size).toBe(texts.length);
});

it('pauses after each 65 536 characters of a long text', () => {
  expect([...new RecordHash().textInSteps('x'.repeat(2 * 65_536))]).toHaveLength(2);
});
