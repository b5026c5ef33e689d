import { ed25519Scheme } from '@lic/core';
import { signLicenseWith } from '@lic/core/internal';
import { expect, it } from 'vitest';
import { nextAdmission } from './next-admission.ts';

const [vendor, ...machines] = await Promise.all(Array.from({ length: 8 }, () => ed25519Scheme.generate()));
const keyOf = (n: number): string => machines[n]!.publicKey;
/** The servers of a file, such as `145` for the machines 1, 4 and 5. */
const serversOf = (list: string) =>
  list
    .split('')
    .map((n, at) => ({ rank: at + 1, name: `s${at}`, address: `tls://lic${n}:7411`, key: keyOf(Number(n)) }));
const keysOf = (list: string | undefined) => list?.split('').map((n) => keyOf(Number(n)));

function fileOf(list: string): Promise<string> {
  const signer = {
    publicKey: vendor!.publicKey,
    sign: (bytes: Uint8Array) => ed25519Scheme.sign(vendor!.privateKeyPem, bytes),
  };
  const features = [{ name: 'compare', version: '1.0', count: 1 }];
  const terms = { vendor: 'acme', licensee: 'Example', servers: serversOf(list), features };
  return signLicenseWith(signer, { id: list, issuedAt: '2026-01-01T00:00:00Z', terms });
}

interface Case {
  readonly inForce: string;
  readonly voters?: string;
  readonly down?: string;
  readonly last: string;
  readonly next?: string;
  readonly isReplaced?: boolean;
}

const server = (n: number) => ({ key: keyOf(n) });
const two = { inForce: '123', last: '145', next: '143' };
const second = { inForce: '143', last: '145', next: '145' };

it.each<[string, Case, number, object]>([
  ['loads the next file', two, 4, { kind: 'load', leaves: server(2), remaining: [server(5)] }],
  ['names the server that is offered first', two, 5, { kind: 'admitFirst', server: server(4) }],
  ['names what remains after a repeat', second, 4, { kind: 'alreadyIn', remaining: [server(5)] }],
  ['waits for the previous newcomer', { ...second, voters: '13' }, 5, { kind: 'wait', server: server(4) }],
  ['does not wait after a recovery', { ...second, voters: '1', down: '43' }, 5, { kind: 'load' }],
  ['replaces a dead server before a living one', { ...two, down: '3' }, 4, { kind: 'admitFirst', server: server(5) }],
  [
    'only warns of a dead server without a successor, since the servers accept the file',
    { inForce: '123', last: '143', down: '3' },
    4,
    { kind: 'load', down: server(3) },
  ],
  [
    'replaces a lost newcomer first',
    { ...second, last: '165', voters: '13' },
    5,
    { kind: 'admitFirst', server: server(6) },
  ],
  ['works on a replaced server', { ...two, isReplaced: true }, 4, { kind: 'load', remaining: [server(5)] }],
  ['loads the last file if the service offers no next one', { inForce: '123', last: '143' }, 4, { kind: 'load' }],
  ['refuses two changes without a next file', { inForce: '123', last: '145' }, 4, { reason: 'severalAtOnce' }],
  ['refuses a new triad', { inForce: '123', last: '456', isReplaced: true }, 4, { reason: 'newTriad' }],
  ['refuses a growth', { inForce: '1', last: '145' }, 4, { reason: 'singleServer' }],
  ['refuses a key that the vendor has passed over', { inForce: '123', last: '153' }, 4, { reason: 'unknownKey' }],
])('%s', async (_name, { inForce, voters, down, last, next, isReplaced }, n, expected) => {
  const answer = {
    license: await fileOf(isReplaced ? inForce : last),
    next: next && (await fileOf(next)),
    replaced: isReplaced ? { at: '2026-01-01T00:00:00Z', isSecondPool: false, servers: serversOf(last) } : undefined,
  };
  const triad = { servers: serversOf(inForce), voters: keysOf(voters), unreachable: keysOf(down) };
  expect(nextAdmission(triad, answer, keyOf(n))).toMatchObject(expected);
});
