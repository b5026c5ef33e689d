// What a program in JavaScript may pass to `createServer` and to the real plug-ins.
import { fileLogStore, raft } from '@lic/consensus';
import { etcd } from '@lic/consensus-etcd';
import { ed25519Scheme } from '@lic/core';
import { silentLogger } from '@lic/interfaces';
import { type CreateServerOptions, createServer, type ServerOptions } from '@lic/server-app';
import { createMemoryLogStore, MemoryDisk } from '@lic/testkit';
import { tcp } from '@lic/transport-tcp';
import { expect, expectTypeOf, it, vi } from 'vitest';

const identity = await ed25519Scheme.generate();
const required = {
  transports: [tcp()],
  consensus: raft(),
  store: createMemoryLogStore(new MemoryDisk()),
  identity,
  vendorKey: identity.publicKey,
  readLicense: () => Promise.resolve(''),
  listen: ['tcp://127.0.0.1:0'],
  isNew: true,
} satisfies CreateServerOptions;

const create = (changes: object) => createServer({ ...required, ...changes });
const invalid = (text: string) =>
  expect.objectContaining({ code: 'OPTION_INVALID', message: expect.stringContaining(text) });

it('needs only the options without a default, and keeps its released type', () => {
  expect(createServer(required).addresses).toEqual([]);
  expectTypeOf<Parameters<typeof createServer>[0]>().toEqualTypeOf<ServerOptions>();
  expectTypeOf<ServerOptions['adminToken']>().toEqualTypeOf<string>();
});

it.each(Object.keys(required))('names %s if it is missing or null', (name) => {
  const others = Object.fromEntries(Object.entries(required).filter(([key]) => key !== name));
  expect(() => createServer(others as never)).toThrow(invalid(`${name}: expected`));
  expect(() => create({ [name]: null })).toThrow(invalid(`${name}: expected`));
});

it.each<[string, object]>([
  ['transports[0]: expected the result of a call such as tcp()', { transports: [tcp] }],
  ['transports: expected a list', { transports: tcp() }],
  ['consensus: expected the result of a call such as raft()', { consensus: raft }],
  ['unless consensus is the result of a call such as etcd(', { consensus: etcd, store: undefined }],
  ['store: must be omitted', { consensus: etcd({ endpoints: ['http://127.0.0.1:1'] }) }],
  ['store: expected the result of a call', { store: fileLogStore }],
  ['listen: expected a list', { listen: 'tcp://127.0.0.1:0' }],
  ['origins[0]: expected the origin of a page', { origins: ['https://app.example.com/'] }],
  ['origins: expected a list', { origins: 'https://app.example.com' }],
  ['identity.privateKeyPem: expected text', { identity: { publicKey: identity.publicKey } }],
  ['identity.privateKeyPem: expected the text of', { identity: { ...identity, privateKeyPem: 'a.pem' } }],
  ['vendorKey: expected', { vendorKey: Buffer.from(identity.publicKey) }],
  ['such keys; vendorkey: unknown option', { vendorKey: undefined, vendorkey: identity.publicKey }],
  ['isNew: expected true', { isNew: 'false' }],
  ['adminToken: expected text', { adminToken: '' }],
  ['logger: expected an object with the methods', { logger: console }],
  ['timing.electionTimeoutMinMs: expected a number', { timing: { roundMs: 100 } }],
  [
    'timing: expected 2 × heartbeat.intervalMs',
    {
      timing: {
        roundMs: 400,
        electionTimeoutMinMs: 1_000,
        electionTimeoutMaxMs: 4_000,
        heartbeat: { intervalMs: 400, timeoutMs: 500 },
      },
    },
  ],
  ['settings.leaseMs: expected a number', { settings: { leaseMs: 0 } }],
])('says %s', (text, changes) => {
  expect(() => create(changes)).toThrow(invalid(text));
});

it.each<[string, (options: never) => unknown, unknown]>([
  ['createServer: expected an object', createServer, undefined],
  ['fileLogStore: expected an object such as { directory', fileLogStore, 'data'],
  ['directory: expected a path', fileLogStore, { dir: 'data' }],
  ['segmentBytes: expected', fileLogStore, { directory: 'data', segmentBytes: '16M' }],
  ['endpoints must be a list', etcd, undefined],
  ['endpoints must be a list', etcd, { endpoints: 'http://127.0.0.1:1' }],
])('says %s', (text, factory, options) => {
  expect(() => factory(options as never)).toThrow(invalid(text));
});

it('names readLicense if it gives bytes', async () => {
  const server = create({ readLicense: () => Promise.resolve(Buffer.from('{}')) });
  await expect(server.start()).rejects.toEqual(invalid('readLicense: expected it to return a string'));
});

it('accepts a wrapped consensus engine', () => {
  const consensus = (...args: Parameters<typeof required.consensus>) => required.consensus(...args);
  expect(() => create({ consensus })).not.toThrow();
});

it('warns of an unknown option', () => {
  const warn = vi.fn();
  create({ settings: { lease: '60s' }, hostlocks: {}, logger: { ...silentLogger, warn } });
  expect(warn).toHaveBeenCalledWith('createServer ignores unknown options', {
    options: ['hostlocks', 'settings.lease'],
  });
});
