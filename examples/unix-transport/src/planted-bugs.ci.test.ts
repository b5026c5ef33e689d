// Some of the suite's cases need real sockets, so their mutants are variants of this transport.
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Connection, errorCode, type Transport } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { type CollectedCase, collectCases, missedBy, realTransportWorld, testTransport } from '@lic/testkit';
import { afterEach, expect, it, vi } from 'vitest';
import { Decoder, kinds } from './framing.ts';
import { unix } from './unix.ts';

type Dial = (inner: Transport['dial'], address: string) => Promise<Connection>;

afterEach(() => void vi.restoreAllMocks());

function casesOf(dial: Dial = (inner, address) => inner(address)): CollectedCase[] {
  const capabilities = {
    canAbort: true,
    seesOrderlyEnd: true,
    hasPorts: false,
    canHalfOpen: false,
    seesRefusal: true,
    canHangDial: false,
    showsCertificate: false,
    canInjectFaults: true,
    keepsProcessAlive: true,
  };
  const makeWorld = async () => {
    const directory = await mkdtemp(join(tmpdir(), 'lic-unix-'));
    let sockets = 0;
    return realTransportWorld({
      runtime,
      freeAddress: () => `unix://${directory}/${++sockets}.sock`,
      make: (limits) => (context) => {
        const inner = unix(limits)(context);
        return { ...inner, dial: (address) => dial((to) => inner.dial(to), address) };
      },
      dispose: () => rm(directory, { recursive: true }),
    });
  };
  return collectCases((runner) => testTransport(runner, { name: 'planted', capabilities, makeWorld }));
}

async function expectNoticed(cases: readonly CollectedCase[], ...noticedBy: string[]): Promise<void> {
  expect(await missedBy({ deed: 'has a planted bug', broken: undefined, noticedBy }, cases)).toEqual([]);
}

it('notices a decoder that expects each header within one chunk, with and without a relay', async () => {
  const rests = new WeakMap<Decoder, Buffer>();
  vi.spyOn(Decoder.prototype, 'push').mockImplementation(function* (this: Decoder, chunk) {
    let rest = Buffer.concat([rests.get(this) ?? Buffer.alloc(0), chunk]);
    while (rest.length >= 5 && rest.length >= 5 + rest.readUInt32BE(0)) {
      const end = 5 + rest.readUInt32BE(0);
      yield { kind: rest.readUInt8(4), bytes: rest.subarray(5, end) };
      rest = rest.subarray(end);
    }
    rests.set(this, rest);
    if (rest.length > 0 && rest.length < 5) yield { kind: kinds.broken, bytes: rest };
  });
  await expectNoticed(casesOf(), 'split at any byte', 'where a read ends within a header');
});

it('notices an unmapped error from the socket file of a killed listener', async () => {
  const cases = casesOf((inner, address) =>
    inner(address).catch((error: Error) => {
      throw errorCode(error.cause) === 'ECONNREFUSED' ? error.cause : error;
    }),
  );
  await expectNoticed(cases, 'the address of a killed listener');
});

it('notices a lost connection that is reported as a local close', async () => {
  const cases = casesOf(async (inner, address) => {
    const connection = await inner(address);
    const onClose = connection.onClose.bind(connection);
    connection.onClose = (listener) => onClose((reason) => listener({ ...reason, kind: 'local' }));
    return connection;
  });
  await expectNoticed(cases, 'cut within a frame', 'cut within its handshake');
});

it('notices a setKeepAlive that does not let the process exit', async () => {
  const cases = casesOf(async (inner, address) => Object.assign(await inner(address), { setKeepAlive() {} }));
  await expectNoticed(cases, 'only while setKeepAlive is on');
});
