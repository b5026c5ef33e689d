import { type HostFacts, hostBindingOf, hostIdOf, isHost, sha256Hex, withFirstUse } from '@lic/core';
import { errorCode } from '@lic/interfaces';
import { parseSetting } from '../../node/sources/setting.ts';
import { parseStore } from '../../standalone/license-store.ts';
import { checkClock, readClock } from '../../standalone/local-time.ts';
import { dayMs, issuedMs, picker, unsigned } from './decisions.ts';

function orCode<Result>(run: () => Result): Result | { code: string } {
  try {
    return run();
  } catch (error) {
    return { code: errorCode(error) };
  }
}

export const settingCases = [
  ' # nothing, /a.lic',
  'lic1 lic2:7000; 7001@lic3:@lic4',
  'tls://lic1/ lic2/',
  'lic1/ lic2',
  '/opt/acme/my licenses , lic1\r\n./a.lic # bought in May',
  '"C:\\Program Files\\Acme\\a.lic";C:/acme;\\\\files\\licenses',
  '., .., /, licenses/Köln.json',
  'no-such-file.lic',
  '/a.lic, lic1:99999',
].map((text) => ({ text, expect: orCode(() => parseSetting(text)) }));

const [machineId, productUuid] = ['3d1219c7c4c5404aaa1f6d2a48adfda4', '{4C4C4544-0042-3510-8052-B4C04F4D3232}'];
const macs = ['00:1B:21:3A:4B:5C', '02:42:ac:11:00:02', '00:00:00:00:00:00', '00-1b-21-00-00-01'];
const disks = ['t10.ATA     Disk  S3Z9NB0K123456 ', 'QM00001'];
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
];
const nameless: readonly HostFacts[] = [
  { machineId: 'uninitialized', productUuid: '03000200-0400-0500-0006-000700080009', disks: ['QM00001'] },
  { machineId: '0000', productUuid: 'FFFF-FFFF', cards: ['ff:ff:ff:ff:ff:ff'] },
];
const hostIds = [...new Set([...machines.map(hostBindingOf), ...machines.slice(0, 3).map(hostIdOf), 'host:', 'ANY'])];

export const hostCases = [...machines, ...nameless].map((facts) => ({
  facts,
  hostId: nameless.includes(facts) ? null : hostBindingOf(facts),
  isHost: Object.fromEntries(hostIds.map((id) => [id, isHost(id, facts)])),
}));

export const timeCases = Array.from({ length: 120 }, (_, seed) => {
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
  const shared = { firstUseMs: day(10), markMs: day(20, 20, 40, 70, 400), floorMs: day(10, 20) };
  const [fresh, running] = [
    { markMs: issuedMs, floorMs: issuedMs },
    { firstUseMs: day(10), markMs: day(21), floorMs: day(15) },
  ];
  const known = {
    wallMs: day(-2, 5, 19, 21, 39, 40, 50, 70, 400) + pick(-1, 0, 1),
    own: pick(fresh, fresh, running),
    shared: pick(undefined, shared, shared),
    ledger: pick(undefined, undefined, { firstUseMs: day(5, 15), markMs: day(15, 25) }),
  };
  const { doubt: _doubt, ...time } = readClock(license, known);
  const refusal = orCode(() => checkClock(withFirstUse(license, time.firstUseMs).features, time.markMs, known.wallMs));
  return { features: license.features, ...known, expect: { ...time, isSetBack: refusal !== undefined } };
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
