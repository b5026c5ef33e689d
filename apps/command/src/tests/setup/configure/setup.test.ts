import { once } from 'node:events';
import { appendFile, chmod, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { PassThrough } from 'node:stream';
import { Questions } from '@lic/common/src/command-line/questions.ts';
import { addressServers, listenAddress } from '@lic/common/src/config/server-addresses.ts';
import { readServerConfig } from '@lic/common/src/config/server-config.ts';
import { loadOrMakeIdentity, makeVendorKey } from '@lic/common/src/keys/key-files.ts';
import { services } from '@lic/common/src/system/services/this-system.ts';
import { printedBy } from '@lic/common/src/testing/printed.ts';
import { LicError } from '@lic/interfaces';
import { checkServers } from '@lic/server/src/check/check-network.ts';
import { startCommand } from '@lic/server/src/site/start-command.ts';
import { draftConfig } from '@lic/setup/src/configure/draft-config.ts';
import { fakeMachine } from '@lic/setup/src/testing/fake-machine.ts';
import { modeOf } from '@lic/support/temporary-directory';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { compare, InProcessTriad } from '../../../testing/in-process-triad.ts';
import { lic } from '../../../testing/lic.ts';

let site: InProcessTriad;
let config: string;
beforeEach(async () => {
  site = await InProcessTriad.unconfigured();
  config = site.at(2, 'config.yaml');
});
afterEach(() => site[Symbol.asyncDispose]());

const check = (...more: string[]) => lic('serve', '--check', '-c', config, ...more);

async function otherProgramAt(port: number) {
  const server = createServer((socket) => socket.destroy()).listen(port, '127.0.0.1');
  await once(server, 'listening');
  return server;
}

describe('lic init', () => {
  it('writes the configuration of the server that has this identity key, with TLS', { tags: 'slow' }, async () => {
    const { code, stdout } = await site.init(2);
    expect(code).toBe(0);
    expect(stdout).toContain('this server is lic2, rank 2');
    expect(stdout).toContain(`serve -c ${config}`);
    expect(stdout).toContain(`--vendor-key ${site.vendorKey}`);
    expect(await readServerConfig(config)).toMatchObject({
      license: [site.at(2, 'license.lic')],
      vendorKey: [site.vendorKey],
      listen: [`tls://127.0.0.1:${site.port(2)}`, `wss://127.0.0.1:${site.port(2) + 1}`],
    });
  });

  it('writes nothing with the wrong vendor key, the wrong identity, or a port in use', { tags: 'slow' }, async () => {
    const { publicKey } = await makeVendorKey(site.folder.at('other'), 'Ed25519');
    const { path } = await loadOrMakeIdentity(site.folder.at('other'));
    expect((await site.init(2, '--vendor-key', publicKey)).stderr).toContain('LICENSE_SIGNATURE');
    expect((await site.init(2, '--identity', path)).stderr).toContain('NOT_IN_LICENSE');
    expect((await site.init(2, '--identity', `${path}.gone`)).stderr).toContain('lic request --identity');
    await using _other = await otherProgramAt(site.port(2) + 1);
    expect(await site.init(2)).toMatchObject({ code: 2, stdout: expect.stringContaining('the port is in use') });
    expect(await readdir(site.at(2))).toEqual(['.gitignore', 'identity.key']);
    expect((await site.init(2, '--no-web')).code).toBe(0);
  });

  it('fills in a sample, overwrites a configuration only if forced, and keeps other keys, and makes it private', {
    tags: 'slow',
  }, async () => {
    await writeFile(config, '#license: acme.lic\ndata: elsewhere\nlogLevel: warn\n', { mode: 0o644 });
    expect((await site.init(2)).code).toBe(0);
    expect(await site.init(2, '--no-web')).toMatchObject({ code: 2, stderr: expect.stringContaining('--force') });
    expect((await site.init(2, '--force')).code).toBe(0);
    expect(await readServerConfig(config)).toMatchObject({ data: site.at(2, 'elsewhere'), logLevel: 'warn' });
    expect(await modeOf(config)).toBe(0o600);
  });

  it('overwrites no key and no other license', { tags: 'slow' }, async () => {
    expect((await site.init(2, '--force', '-c', site.at(2, 'identity.key'))).stderr).toContain(
      'is not a configuration',
    );
    await writeFile(site.at(2, 'license.lic'), 'another');
    expect((await site.init(2)).stderr).toContain('contains a different license');
    expect(await readFile(site.at(2, 'license.lic'), 'utf8')).toBe('another');
  });

  const typing = (lines: readonly string[], isTTY = true) =>
    printedBy(async () => {
      const keyboard = Object.assign(new PassThrough(), { isTTY });
      using questions = new Questions(keyboard);
      keyboard.write(lines.map((line) => `${line}\n`).join(''));
      if (lines.length === 0) keyboard.end();
      return await draftConfig({ config, web: true }, questions);
    });

  it('prompts at a terminal, and again after an invalid answer', async () => {
    fakeMachine({});
    const files = ['typo.lic', 'acme.lic', 'vendor/vendor.pub'].map((name) => site.folder.at(name));
    const { value, stderr } = await typing([...files, 'a, b', 'a, b:9000, c']);
    expect(stderr).toMatch(/License file: .*typo\.lic.*License file: .*one address for each of lic1, lic2, lic3/s);
    expect(value.yaml).toContain('listen: [tls://0.0.0.0:9000, wss://0.0.0.0:9001]');
  });

  it.each([
    ['[::]', ['2001:db8::2'], ['::1', '2001:db8::2']],
    ['[::]', ['192.0.2.2', '2001:db8::2'], ['192.0.2.2', '2001:db8::2']],
    ['[::]', ['127.0.1.1'], ['::1', '2001:db8::2']],
    ['0.0.0.0', ['127.0.1.1'], ['::1', '192.0.2.2', 'fe80::2']],
    ['0.0.0.0', ['192.0.2.2'], ['192.0.2.2', '2001:db8::2']],
    ['0.0.0.0', ['192.0.2.2', '2001:db8::2'], ['192.0.2.2']],
  ])('listens on %s if the name has %j, and the machine %j', { tags: 'slow' }, async (bound, b, interfaces) => {
    fakeMachine({ hosts: { b }, interfaces });
    const { value } = await typing([site.folder.at('acme.lic'), site.vendorKey, 'a, b:9000, c']);
    expect(value.yaml).toContain(`tls://${bound}:9000`);
    expect(value.yaml).toContain(`wss://${bound}:9001`);
  });

  it('takes paths with ~ and in quotes, and shows a long error in lines', async () => {
    vi.stubEnv('HOME', site.folder.path);
    onTestFinished(() => void vi.unstubAllEnvs());
    await writeFile(site.folder.at('terms.json'), '{}');
    const { stderr } = await typing(['~/terms.json', '~/acme.lic', `'${site.folder.at('vendor/vendor.pub')}'`, '']);
    expect(stderr).toContain("can't be accepted:\n    lic: missing");
  });

  it('says that a license without servers needs none', { tags: 'slow' }, async () => {
    const terms = { vendor: 'acme', licensee: 'T', servers: [], features: [{ name: 'a', version: '1', count: 1 }] };
    const [source, trial] = [site.folder.at('trial.json'), site.folder.at('trial.lic')];
    await writeFile(source, JSON.stringify(terms));
    await lic('sign', source, '-k', site.folder.at('vendor/vendor.key'), '-o', trial);
    expect((await site.init(2, '--license', trial)).stderr).toContain('lists no servers');
  });

  it('exits if a prompt gets no answer', async () => {
    await expect(typing([])).rejects.toMatchObject({ code: 'INTERRUPTED' });
    await expect(typing([], false)).rejects.toThrow('--license FILE is missing');
  });

  it('reads addresses in each form', () => {
    const one = [{ name: 'a', address: 'tcp://old:7411' }];
    const read = (text: string) => addressServers(text, one, true)[0]?.addresses;
    expect(read('tcp://a:1000')).toEqual(['tls://a:1000', 'wss://a:1001']);
    expect(read('1000@a')).toEqual(['tls://a:1000', 'wss://a:1001']);
    expect(read('ws://a:443')).toEqual(['wss://a:443']);
    expect(read('2001:db8::1')?.map((address) => listenAddress(address))).toEqual([
      'tls://[::]:7411',
      'wss://[::]:7412',
    ]);
    expect(listenAddress('tls://a:1000', '192.0.2.1')).toBe('tls://192.0.2.1:1000');
    for (const text of ['', 'a b', 'a:0', 'a:65535', 'http://a']) expect(() => read(text)).toThrow('not the address');
    expect(() => addressServers('a:1, a:2', [...one, ...one], true)).toThrow('Two servers would listen on a:2');
  });

  it("names the package's services", () => {
    using isPackaged = vi.spyOn(services, 'isPackaged', 'get').mockReturnValue(true);
    using _state = vi.spyOn(services, 'state').mockReturnValue('stopped');
    expect(startCommand('/etc/lic/config.yaml')).toBe('sudo systemctl enable --now lic');
    expect(startCommand('/etc/lic/globex/config.yaml')).toBe('sudo systemctl enable --now lic@globex');
    isPackaged.mockReturnValue(false);
    expect(startCommand('/etc/lic/config.yaml')).toMatch(/ serve -c \/etc\/lic\/config.yaml$/);
  });
});

describe('lic serve --check', () => {
  it('writes nothing, and accepts that the server is running', { tags: 'slow' }, async () => {
    await site.init(2);
    expect((await check()).code).toBe(0);
    expect(await readdir(site.at(2))).not.toContain('data');
    await site.start(2);
    expect(await check()).toMatchObject({ code: 0, stdout: expect.stringContaining('in use by this server') });
  });

  it('reports all errors together', { tags: 'slow' }, async () => {
    await site.init(2);
    await rm(site.at(2, 'license.lic'));
    await writeFile(site.at(2, 'data'), '');
    await appendFile(config, 'tls: { cert: identity.key, key: identity.key }\n');
    await using _other = await otherProgramAt(site.port(2));
    const { code, stdout } = await check();
    expect(code).toBe(2);
    expect(stdout.match(/(?<=^error +)\w+/gm)).toEqual(['license', 'data', 'tls', 'listen']);
  });

  it('reports an unknown key in JSON, too', { tags: 'slow' }, async () => {
    await site.init(2);
    await appendFile(config, 'leese: 1m\n');
    const findings = [{ code: 'CONFIG_INVALID', text: expect.stringContaining('leese') }];
    expect(JSON.parse((await check('--json')).stdout)).toMatchObject({ ok: false, findings });
  });

  it('warns of expired features and of a world-readable key', { tags: 'slow' }, async () => {
    await site.sign([{ ...compare, expiresAt: '2001-01-01' }]);
    await site.init(2);
    await chmod(site.at(2, 'identity.key'), 0o644);
    const { code, stdout } = await check();
    expect([code, stdout.match(/(?<=^warning +)\w+/gm)]).toEqual([0, ['license', 'identity']]);
  });

  it.each([
    ['0.0.0.0', ['2001:db8::1'], 'IPv6'],
    ['0.0.0.0', ['192.0.2.1', '2001:db8::1'], 'IPv6'],
    ['[2001:db8::1]', ['192.0.2.1', '2001:db8::1'], 'IPv4'],
    ['[::]', ['192.0.2.1', '2001:db8::1'], undefined],
    ['0.0.0.0', ['192.0.2.1', 'fe80::1', '::1'], undefined],
  ])('says if a server on %s, whose name has %j, misses a family: %s', async (bound, lic1, family) => {
    fakeMachine({ hosts: { lic1 } });
    const findings = await checkServers(
      { listen: [`tls://${bound}:7411`] },
      { servers: [{ rank: 1, name: 'primary', address: 'tls://lic1:7411', key: 'own' }] },
      { key: 'own' },
    );
    expect(findings.filter(({ level }) => level !== 'ok').map(({ text }) => text)).toEqual(
      family === undefined ? [] : [expect.stringContaining(`does not listen on ${family}`)],
    );
  });

  it('finds a name that does not resolve, a misspelt server, and an address where nobody would listen', async () => {
    const findings = await checkServers(
      { listen: ['tls://127.0.0.1:7411'], servers: [{ name: 'primray', addresses: ['tls://a:1'] }] },
      { servers: [{ rank: 1, name: 'primary', address: 'tls://lic1.invalid:7411', key: 'own' }] },
      { key: 'own', resolve: () => Promise.reject(new LicError('ENOTFOUND', 'no such name')) },
    );
    expect(findings.map(({ level, key }) => `${level} ${key}`)).toEqual([
      'error servers',
      'warning servers',
      'warning listen',
    ]);
  });
});
