import { sha256Hex } from '@lic/core';
import { recoverVersion, termsVersion } from '@lic/core/internal/ledger';
import { expect, it } from 'vitest';
import { borrowCommand, checkoutCommand, consumeCommand, notInForce } from './session-commands.ts';

const numbering = { session: 'session', seq: 1, awaited: 1, attempt: 2, epoch: 0 };
const item = { feature: 'cad', count: 3 };
const request = { id: 9, ...numbering, ...item };
const names = { user: 'ann', host: 'laptop' };
const opening = { secret: 'secret', ...names, project: 'bridge', product: 'cad-suite' };
const storedOpening = { secretHash: sha256Hex('secret'), ...names, project: 'bridge', product: 'cad-suite' };
const release = { version: '2.0', releasedAt: '2026-01-01' };

const plain = { isPastQueue: false, isHalted: false };
const full = { isPastQueue: true, isHalted: true, address: '10.0.0.1', credential: 'key' };
const added = { isHalted: true, address: '10.0.0.1', credential: 'key' };

it('adds no field to a command that the request lacks, since older servers have to apply it', () => {
  const short = { opening: { secret: 'secret', ...names } };
  const stored = { opening: { secretHash: sha256Hex('secret'), ...names } };
  expect([
    checkoutCommand({ t: 'checkout', ...request }, plain),
    checkoutCommand({ t: 'checkout', ...request, ...short, waitMs: 0 }, plain),
    borrowCommand({ t: 'borrow', ...request, borrow: 'id', ends: { atMs: 5_000.5 } }, 1_000, plain),
    consumeCommand({ t: 'consume', ...request, consumption: 'id' }, plain),
  ]).toStrictEqual([
    { kind: 'checkout', ...numbering, ...item },
    { kind: 'checkout', ...numbering, ...item, ...stored },
    { kind: 'borrow', ...numbering, ...item, borrow: 'id', untilMs: 5_000 },
    { kind: 'consume', ...numbering, ...item, consumption: 'id' },
  ]);
});

it("gives the ledger all that a request and the leader say, but only the hash of the session's secret", () => {
  const wanted = { ...release, display: ':0', shareKey: 'job', countMin: 2 };
  const checkout = { ...wanted, more: [{ feature: 'viewer', count: 4, ...wanted }], waitMs: 1 };
  const borrow = { ...release, display: ':0', borrow: 'id' };
  const consume = { ...release, countMin: 2, consumption: 'id' };
  const common = { ...numbering, ...item, opening: storedOpening, ...added };
  expect([
    checkoutCommand({ t: 'checkout', ...request, opening, ...checkout }, full),
    borrowCommand({ t: 'borrow', ...request, opening, ...borrow, ends: { inMs: 5_000 } }, 1_000, full),
    consumeCommand({ t: 'consume', ...request, opening, ...consume }, full),
  ]).toStrictEqual([
    { kind: 'checkout', ...common, ...checkout, pastQueue: true },
    { kind: 'borrow', ...common, ...borrow, untilMs: 6_000, pastQueue: true },
    { kind: 'consume', ...common, ...consume },
  ]);
});

it.each([
  [{ booking: 'key' }, {}],
  [{ book: { key: 'key' } }, { book: true }],
  [{ book: { key: 'key', takeOver: false }, booking: 'other' }, { book: true }],
  [{ book: { key: 'key', takeOver: true } }, { book: true, takeOver: true }],
])('gives the ledger only the hash of the key in %j', (fields, flags) => {
  expect(checkoutCommand({ t: 'checkout', ...request, ...fields }, plain)).toStrictEqual({
    kind: 'checkout',
    ...numbering,
    ...item,
    booking: sha256Hex('key'),
    ...flags,
  });
});

it.each([
  [recoverVersion - 1, [], false, false],
  [recoverVersion - 1, [], true, true],
  [recoverVersion, [], true, false],
  [termsVersion - 1, [item], false, true],
  [termsVersion, [item], false, false],
])('under version %i, a checkout with more %j (halted: %s) has to wait: %s', (ledgerVersion, more, isHalted, waits) => {
  expect(notInForce({ ledgerVersion }, { more, isHalted }) !== undefined).toBe(waits);
});
