import type { Denial, LedgerCommand, PolicyDocument } from '@lic/core';
import { ledgerLimits } from '@lic/core/internal';
import {
  createLedger,
  denialCodes,
  encodeCommand,
  ledgerVersions,
  licenseKeyCredential,
  termsVersion,
} from '@lic/core/internal/ledger';
import { seededRandom } from '@lic/runtime/internal/virtual';
import { generatedInput, type SeededRandom } from '@lic/testkit';
import { afterEach, expect, it } from 'vitest';
import type { Unstamped } from '../../cluster/replica/propose.ts';
import type { Claimed } from './masked-denial.ts';
import { deniedMessage } from './session-replies.ts';

const startMs = Date.UTC(2026, 5, 1);
const borrow = { longestSeconds: 7_200, countMax: 1 };
const features = [
  { name: 'floating', count: 3, borrow },
  { name: 'named', count: 2, named: { changesMax: 0, per: 'month' }, borrow },
  { name: 'studio', count: 2, suite: [{ name: 'part', version: '1.0' }], borrow },
  { name: 'unlent', count: 1 },
  { name: 'units', count: 3, metered: 'once' },
  { name: 'old', count: 1, expiresAt: '2026-02-01' },
  { name: 'future', count: 1, startsAt: '2027-01-01' },
  { name: 'maintained', count: 1, supportedUntil: '2026-01-31' },
];
const license = JSON.stringify({
  ...{ lic: 1, id: 'license-1', vendor: 'acme', licensee: 'Test', issuedAt: '2026-01-01T00:00:00Z' },
  servers: [
    { rank: 1, name: 's1', address: 'tcp://s1:7411', key: 'ed25519:9jjZsEmTHyasQpn93so6J7Tr3ZKTr3CVjn8MxfzBLMQ' },
  ],
  features: features.map((feature) => ({ version: '1.0', ...feature })),
  signature: { alg: 'Ed25519', keyId: '0123456789abcdef', value: 'A'.repeat(86) },
});
const busyFeatures = ['floating', 'floating', 'named', 'studio', 'part', 'unlent'];

/** Every name has a unique marker at both ends. Between them is text that looks like a part of a rule or a message. */
const fillers = ['', ' 2 ', ' $& ) ', ' have 1 seats of "x" '];
const namesOf = (kind: string) => fillers.map((filler, at) => `zq${kind}${at}${filler}zq${kind}${at}end`);
const names = {
  ...{ user: namesOf('user'), group: namesOf('group'), host: namesOf('host'), hostGroup: namesOf('hosts') },
  ...{ display: namesOf('display'), project: namesOf('project'), product: namesOf('product') },
  address: ['198.51.100.1', '198.51.100.2', '198.51.100.3'],
};
const markersIn = (value: unknown): string[] => JSON.stringify(value).match(/zq\w+|198\.51\.[\d.]+/g) ?? [];

/** A message with a placeholder for each name, masked or not, and without the advice about holders. */
const withoutNames = (message: unknown): string =>
  JSON.stringify(message)
    .replaceAll(/zq.*?end|198\.51\.[\d.]+|\*\*\*|(?<="host":")(?=")/g, 'NAME')
    .replace(/or ask (one of the holders to check in|the administrator, who can see the holders)/, '');

function randomPolicy(random: SeededRandom): PolicyDocument {
  const groupsOf = (groups: readonly string[], members: readonly string[]) =>
    Object.fromEntries(groups.map((group) => [group, members.filter(() => random.chance(0.5))]));
  const rules = Array.from({ length: random.between(1, 4) }, (_, at): PolicyDocument['rules'][number] => {
    const place = { line: at + 1, feature: random.pick(busyFeatures) };
    const kind = random.pick([
      'exclude',
      'include',
      'max',
      'reserve',
      'excludeBorrow',
      'includeBorrow',
      'borrow',
    ] as const);
    if (kind === 'borrow') return { ...place, kind, borrow: { keep: 2, longestMs: 3_600_000 } };
    const by = random.pick(Object.keys(names) as (keyof typeof names)[]);
    const name = kind === 'max' && !/group/i.test(by) && random.chance(0.5) ? '*' : random.pick(names[by]);
    return { ...place, kind, by, name, ...((kind === 'max' || kind === 'reserve') && { count: 1 }) };
  });
  return { groups: groupsOf(names.group, names.user), hostGroups: groupsOf(names.hostGroup, names.host), rules };
}

/** The first request of a new session. */
function randomRequest(random: SeededRandom, session: string, atMs: number) {
  const [user, host] = [random.pick(names.user), random.pick(names.host)];
  const [project, product] = [random.pick(names.project), random.pick(names.product)];
  const isOdd = random.chance(0.15);
  const request = {
    ...{ session, seq: 1, awaited: 1, attempt: 1, epoch: 0, address: random.pick(names.address) },
    opening: { secretHash: '0'.repeat(64), user, host, project, product },
    feature: random.pick(isOdd ? [...features.map(({ name }) => name), 'unknown'] : busyFeatures),
    count: isOdd ? random.pick([1, 2, 9]) : 1,
    ...(isOdd && random.pick([{}, {}, {}, { version: '2.0' }, { version: 'new' }, { isHalted: true } as const])),
  };
  const display = random.pick(names.display);
  const id = `id${session.slice(2)}`;
  return random.pick([
    { kind: 'checkout', ...request, display },
    { kind: 'checkout', ...request, display, waitMs: 2_000 },
    { kind: 'checkout', ...request, display, more: [{ feature: 'part', count: 1 }] },
    { kind: 'borrow', ...request, display, borrow: id, untilMs: atMs + random.pick([1, 1, 2, 3]) * 3_000_000 },
    { kind: 'consume', ...request, consumption: id, ...(!isOdd && { feature: 'units' }) },
  ] as const);
}

/** After these commands, each of the credentials is denied with a code of its own. */
const keyCommands: readonly Unstamped[] = [
  { kind: 'userAdd', users: [{ name: 'zqowner', key: 'replaced' }] },
  { kind: 'userAdd', users: [{ name: 'zqowner', key: 'valid' }], replace: true },
  { kind: 'userAdd', users: [{ name: 'zqguest', key: 'expired' }], untilMs: startMs },
  { kind: 'userRequire', on: true },
];
const credentials = ['replaced', 'replaced', 'valid', 'expired', 'unknown', licenseKeyCredential];

/** The denials of a real ledger: replies, replies to repeats, and the results of queued checkouts. */
function denialsOf(random: SeededRandom): { readonly denial: Denial; readonly claimed: Claimed }[] {
  const ledger = createLedger({ verifyLicense: () => undefined });
  const claims = new Map<string, Claimed>();
  const found: ReturnType<typeof denialsOf> = [];
  let index = 0;
  const apply = (command: Unstamped): void => {
    const stamped: LedgerCommand = { ...command, at: startMs + index * 500 };
    const { reply, events } = ledger.apply(++index, encodeCommand(stamped));
    if (reply.kind === 'denied' && 'session' in command)
      found.push({ denial: ledger.shownDenial(reply.denial, {}, 'stored'), claimed: claims.get(command.session)! });
    for (const event of events)
      if (event.kind === 'unqueued' && event.denial !== undefined)
        found.push({
          denial: ledger.shownDenial(event.denial, {}, 'stored'),
          claimed: claims.get(event.entry.session)!,
        });
  };
  const settings = { leaseMs: 60_000, drift: 0.01, marginMs: 1_000, allowShortLeases: false };
  const ledgerVersion = random.pick([termsVersion, ledgerVersions.current, ledgerVersions.current]);
  apply({ kind: 'open', license, licenseHash: '0'.repeat(64), settings, isNew: random.chance(0.9), ledgerVersion });
  const requests: Unstamped[] = [];
  for (let step = 0; step < 40; step++) {
    if (step % 10 === 0) apply({ kind: 'policy', text: `# ${step}`, document: randomPolicy(random) });
    if (random.chance(0.1)) apply({ kind: 'name', feature: 'named', free: random.pick(names.user) });
    if (step >= 38) apply({ kind: 'yield', on: step === 38 });
    const request = randomRequest(random, `s-${step}`.padEnd(22, '_'), startMs + index * 500);
    claims.set(request.session, { user: request.opening.user, host: request.opening.host });
    requests.push(request);
    apply(request);
    if (random.chance(0.2)) apply(random.pick(requests));
  }
  for (const command of keyCommands) apply(command);
  for (const session of [...ledger.sessionIds()].slice(0, 1))
    for (const [at, credential] of credentials.entries()) {
      // The session's first request has used one or two sequence numbers, so the first credential comes twice.
      const request = { session, seq: 2 + at, awaited: 1, attempt: 1, epoch: 1 };
      apply({ kind: 'checkout', ...request, feature: 'floating', count: 1, credential });
    }
  return found;
}

/** The real limits take 10 000 or more records to reach, so every third run lowers one of them. */
const lowLimits = [
  { queuePerFeatureMax: 0 },
  { grantsPerSessionMax: 1 },
  { sessionsMax: 2 },
  { borrowsMax: 0 },
  { consumptionsMax: 1 },
];
const realLimits = { ...ledgerLimits };
afterEach(() => {
  Object.assign(ledgerLimits, realLimits);
});

it('tells a client no name that it has not claimed, for generated input', { tags: 'slow' }, () => {
  const { seed, numRuns } = generatedInput(process.env, 90);
  const unseen = new Set(Object.keys(denialCodes));
  const faults: unknown[] = [];
  for (let run = 0; run < numRuns; run++) {
    Object.assign(ledgerLimits, realLimits, run % 3 === 0 && lowLimits[(run / 3) % lowLimits.length]);
    for (const { denial, claimed } of denialsOf(seededRandom(`${seed}/${run}`))) {
      unseen.delete(denial.code);
      const sent = deniedMessage({ seq: 1, claimed }, { epoch: 1, denial });
      const full = deniedMessage({ seq: 1, seesNames: true }, { epoch: 1, denial });
      const own = markersIn(claimed);
      if (markersIn(sent).some((marker) => !own.includes(marker))) faults.push({ leaks: sent });
      if (withoutNames(sent) !== withoutNames(full)) faults.push({ losesFacts: sent, full });
      if (markersIn(full).length !== markersIn(denial).length) faults.push({ losesNames: full });
    }
  }
  expect(faults.slice(0, 3)).toEqual([]);
  expect([...unseen]).toEqual([]);
});
