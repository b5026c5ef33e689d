import { type HostFacts, hostBindingOf, hostIdOf, isHost, sha256Hex } from '@lic/core';
import { errorCode } from '@lic/interfaces';
import { dayMs } from '@lic/runtime/internal/durations';
import { parseStore } from '../../standalone/license-store.ts';
import { readClock } from '../../standalone/local-time.ts';
import { issuedMs, picker, unsigned } from './decisions.ts';

function orCode<Result>(run: () => Result): Result | { code: string } {
  try {
    return run();
  } catch (error) {
    return { code: errorCode(error) };
  }
}

const [machineId, productUuid] = ['3d1219c7c4c5404aaa1f6d2a48adfda4', '{4C4C4544-0042-3510-8052-B4C04F4D3232}'];
const macs = ['00:1B:21:3A:4B:5C', '02:42:ac:11:00:02', '00:00:00:00:00:00', '00-1b-21-00-00-01'];
const disks = ['t10.ATA     Disk  S3Z9NB0K123456 ', 'QM00001'];
const [builtIn, dock, usbDisk] = ['00:1b:21:99:99:99', '00:e0:4c:68:00:01', 'naa.5000000000000001'];
const machines: readonly HostFacts[] = [
  { machineId },
  { productUuid },
  { macs },
  { machineId, macs },
  { machineId, macs: ['00:1b:21:99:99:99'] },
  { machineId, cards: ['00:1b:21:99:99:99'] },
  { machineId, productUuid, cards: macs, disks, macs: ['00:1b:21:99:99:99'] },
  { machineId: 'ab'.repeat(16), cards: macs.slice(0, 1), disks },
  { machineId, productUuid: 'ab'.repeat(16) },
  { cards: [1, 2, 3, 4, 5, 6].map((last) => `00:1b:21:00:00:0${last}`) },
  // A laptop in its dock, as 0.5.0 saw it and as it is.
  { machineId, cards: [dock], disks: [usbDisk] },
  { machineId, cards: [builtIn, dock], disks: [usbDisk], macs: [dock], removable: [dock, usbDisk] },
  { machineId, cards: [dock], macs: [dock], removable: [dock] },
  { machineId, cards: [dock], macs: [builtIn, dock], removable: [dock] },
];
const nameless: readonly HostFacts[] = [
  { machineId: 'uninitialized', productUuid: '03000200-0400-0500-0006-000700080009', disks: ['QM00001'] },
  { machineId: '0000', productUuid: 'FFFF-FFFF', cards: ['ff:ff:ff:ff:ff:ff'] },
  { cards: [dock], macs: [dock], removable: [dock] },
];
const hostIds = [...new Set([...machines.map(hostBindingOf), ...machines.slice(0, 3).map(hostIdOf), 'host:', 'ANY'])];

export const hostCases = [...machines, ...nameless].map((facts) => ({
  facts,
  hostId: nameless.includes(facts) ? null : hostBindingOf(facts),
  isHost: Object.fromEntries(hostIds.map((id) => [id, isHost(id, facts)])),
}));

export const timeCases = Array.from({ length: 300 }, (_, seed) => {
  const pick = picker(seed);
  const day = (...days: readonly number[]): number => issuedMs + pick(...days) * dayMs;
  const terms = pick<object[]>(
    [{ days: 30 }],
    [{ days: 25, graceDays: 5 }],
    [{ expiresAt: '2026-02-09' }],
    [{}],
    [{ days: 30 }, {}],
  );
  const license = unsigned(terms.map((one, at) => ({ name: `f${at}`, version: '1.0', count: 1, ...one })));
  const markMs = day(20, 20, 30, 40, 70, 400);
  const later = pick<object>(
    {},
    { usedMs: day(20) },
    { usedMs: day(20), endedMs: day(25, 40, 40) },
    { usedMs: Math.min(markMs, day(30)), jumpMs: pick(-20, -10, 10, 15) * dayMs },
  );
  const shared = { firstUseMs: day(10), markMs, floorMs: day(10, 20), ...later };
  const running = { firstUseMs: day(10, 10, 12), markMs: day(21, 41), floorMs: day(15), usedMs: day(21) };
  const known = {
    wallMs: day(-2, 5, 10, 19, 20, 21, 30, 39, 40, 50, 400) + pick(-3_600_001, -3_600_000, -1, 0, 1),
    own: pick(undefined, undefined, running),
    shared: pick(undefined, shared, shared, shared),
    ledger: pick(undefined, undefined, undefined, { firstUseMs: day(5, 15), markMs: day(15, 25) }),
  };
  return { features: license.features, ...known, expect: readClock(license, known) };
});

const sealed = (json: string): string => `lic-license-store 1 ${sha256Hex(json)}\n${json}`;
const times = { firstUseMs: issuedMs, markMs: issuedMs + dayMs };
const holder = {
  user: 'Jörg',
  host: 'desk',
  seenMs: issuedMs,
  seats: [{ feature: 'compare', version: '12.0', count: 2 }],
};
const ledger = { ...times, snapshot: ['AAAA'], sessions: {} };
const storeWith = (changes: object, more = {}): string =>
  sealed(
    JSON.stringify({ 'shared:acme T-1': { ...times, floorMs: issuedMs, holders: { a: holder }, ...changes }, ...more }),
  );

export const storeCases: readonly object[] = Object.entries({
  'zero bytes': '',
  'other licenses': sealed('{"acme T-2":7,"shared:globex T-1":null}'),
  'a ledger record': sealed(JSON.stringify({ 'acme T-1': ledger })),
  'a shared record': storeWith({}),
  'both, with unknown fields': storeWith(
    { later: [1.5], holders: { a: { ...holder, processId: 'ab-1', inLedger: true } } },
    { 'acme T-1': ledger },
  ),
  'a line feed': '\n',
  'a borrow': '{"token":"x","markMs":1}',
  'a later format': storeWith({}).replace(' 1 ', ' 2 '),
  'a wrong checksum': storeWith({}).replace('desk', 'dusk'),
  'no JSON': sealed('{'),
  'a list': sealed('[]'),
  'a record that is null': sealed('{"shared:acme T-1":null}'),
  'a ledger record without times': sealed('{"acme T-1":{}}'),
  'no floor': storeWith({ floorMs: undefined }),
  'a text for a time': storeWith({ firstUseMs: '1' }),
  'a list of holders': storeWith({ holders: [] }),
  'a holder without seats': storeWith({ holders: { a: { ...holder, seats: undefined } } }),
  'a seat without a count': storeWith({ holders: { a: { ...holder, seats: [{ feature: 'compare', version: '1' }] } } }),
}).map(([name, text]) => ({ name, text, expect: orCode(() => ({ ...parseStore(text, 'acme T-1'), all: undefined })) }));
