import { hostIn } from '@lic/common/src/config/address.ts';
import { addressServers } from '@lic/common/src/config/server-addresses.ts';
import { parseServerConfig } from '@lic/common/src/config/server-config.ts';
import { listServers } from '@lic/common/src/remote/server-list.ts';
import { ownCommand } from '@lic/common/src/system/own-command.ts';
import { installPlugIns } from '@lic/common/src/system/plug-ins.ts';
import { serviceOf } from '@lic/common/src/system/services/standard-place.ts';
import { services } from '@lic/common/src/system/services/this-system.ts';
import type { SharedConsensus, TransportFactory } from '@lic/interfaces';
import { planRestore } from '@lic/server/src/backup/plan-restore.ts';
import { checkPlugIns } from '@lic/server/src/daemon/check-plug-ins.ts';
import { logOptions } from '@lic/server/src/daemon/log-options.ts';
import type { PlugIns } from '@lic/server/src/daemon/plug-ins.ts';
import { tcp } from '@lic/transport-tcp';
import { afterEach, expect, it, onTestFinished, vi } from 'vitest';

const serving =
  (...schemes: string[]): TransportFactory =>
  (context) => ({ ...tcp()(context), schemes });
const engine: SharedConsensus = { join: () => expect.unreachable(), create: () => expect.unreachable() };
const build = (plugIns: PlugIns): void => installPlugIns(checkPlugIns(plugIns));
const least = { license: 'l', vendorKey: 'v', identity: 'i', data: 'd', listen: ['tcp://a:1'] };
const configWith = (keys: object) => parseServerConfig(JSON.stringify({ ...least, ...keys }), 'lic.yaml');
const onDatabase = { consensus: { kind: 'db', url: 'db://a', pool: { size: 2 } } };

afterEach(() => installPlugIns(undefined));

it.each([
  [null, 'expected { transports, engines }'],
  [{ engine: {} }, 'engine: unknown option'],
  [{ transports: serving('h2') }, 'transports: expected a list'],
  [{ transports: [serving] }, 'transports[0]: expected the result of a call'],
  [{ transports: [serving('2h')] }, '"2h" is not a scheme'],
  [{ transports: [tcp()] }, 'tcp:// is built in'],
  [{ transports: [serving('h2'), serving('h2')] }, 'two transports handle h2://'],
  [{ engines: { db: engine } }, 'engines.db: expected a function'],
  [{ engines: { raft: () => engine } }, 'engines.raft: this kind is built in'],
])('refuses the plug-ins %j: %s', (plugIns, message) => {
  expect(() => build(plugIns as PlugIns)).toThrow(message);
});

it.each(['h2', 'x-y.z+tls'])('accepts %s:// only with its transport', async (scheme) => {
  const address = `${scheme}://a:1`;
  const servers = `${address},${scheme}://2@b,3@c`;
  expect(() => configWith({ listen: [address] })).toThrow('expected tcp://host:port, tls://');
  await expect(listServers({ servers })).rejects.toThrow(`does not support ${scheme}:// in --servers`);

  build({ transports: [serving(scheme)] });
  expect(configWith({ listen: [address] }).listen.map(hostIn)).toEqual(['a']);
  expect((await listServers({ servers })).map((one) => one.address)).toEqual([address, `${scheme}://b:2`, 'tls://c:3']);
  expect(() => configWith({ listen: ['h3://a:1'] })).toThrow(`${scheme}://`);
});

it.each(['db', './engine.js', 'constructor'])('the stock command refuses the kind %s', (kind) => {
  expect(() => configWith({ consensus: { kind } })).toThrow('this build includes no other engine');
});

it('gives an engine the keys other than kind', async () => {
  const db = vi.fn(async () => engine);
  build({ engines: { db } });
  expect(await logOptions(configWith(onDatabase))).toEqual({ consensus: engine });
  expect(db).toHaveBeenCalledExactlyOnceWith({ url: 'db://a', pool: { size: 2 } });
});

it.each([
  ['CONFIG_INVALID', 'consensus (kind: db): no such pool', () => Promise.reject(new Error('no such pool'))],
  ['OPTION_INVALID', 'engines.db: expected it to return', () => undefined as never],
])('reports an engine that fails with %s', async (code, text, db) => {
  build({ engines: { db } });
  await expect(logOptions(configWith(onDatabase))).rejects.toMatchObject({
    code,
    message: expect.stringContaining(text),
  });
});

it("says which commands can't work with a plug-in", async () => {
  build({ transports: [serving('h2')], engines: { db: () => engine } });
  expect(() => addressServers('h2://a:1', [{ name: 'a', address: 'h2://a:1' }], true)).toThrow('sets up only tls://');
  await expect(planRestore({} as never, configWith(onDatabase))).rejects.toThrow('stores the replicated log in db');
});

it('starts the same program, and never the stock service', () => {
  const { execArgv } = process;
  onTestFinished(() => void Object.assign(process, { execArgv }));
  process.execArgv = ['--inspect', '--inspect-port', '9230', '--import', 'tsx'];
  build({});
  expect(ownCommand('status')).toEqual([process.execPath, ['--import', 'tsx', process.argv[1], 'status']]);
  using _packaged = vi.spyOn(services, 'isPackaged', 'get').mockReturnValue(true);
  expect(serviceOf(services.firstConfig)).toBeUndefined();
});
