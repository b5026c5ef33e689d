import { symlink, writeFile } from 'node:fs/promises';
import { InProcessTriad } from '@lic/command/src/testing/in-process-triad.ts';
import { lic } from '@lic/command/src/testing/lic.ts';
import { lic as command } from '@lic/support/lic-process';
import { outputOf } from '@lic/support/shell';
import { until } from '@lic/support/waiting';
import { afterAll, afterEach, beforeAll, expect, it, vi } from 'vitest';

const full = 'Users of mesh:  (Total of 5 licenses issued;  Total of 5 licenses in use)';
const totalsIn = (text: string) => text.split('\n').filter((line) => line.startsWith('Users of'));

let triad: InProcessTriad;
/** Another vendor's servers, without TLS. */
let plain: InProcessTriad;
let client: ReturnType<InProcessTriad['client']>;
const at = (rank: number, of = triad) => `${of.port(rank)}@127.0.0.1`;
const lmstat = (...args: readonly string[]) => lic('lmstat', ...args);

beforeAll(async () => {
  const features = [
    { name: 'mesh', version: '1.0', count: 5, expiresAt: '2099-12-31' },
    { name: 'plot', version: '1.0', count: 40 },
  ];
  triad = await InProcessTriad.start(features, {}, { tls: true });
  plain = await InProcessTriad.start([{ name: 'draw', version: '2.0', count: 3 }]);
  await writeFile(triad.folder.at('policy'), 'policy: 1\nfeatures:\n  mesh:\n    reserve: [{ user: zoe, count: 2 }]\n');
  expect(await triad.lic('policy', 'apply', triad.folder.at('policy'))).toMatchObject({ code: 0 });
  client = triad.client('ann');
  await client.checkout('mesh', { count: 3 });
  await client.checkout('plot', { count: 12 });
});
afterEach(() => void vi.unstubAllEnvs());
afterAll(async () => {
  await triad[Symbol.asyncDispose]();
  await plain[Symbol.asyncDispose]();
});

it.each([['lmutil', 'lmstat'], ['lmstat']])(
  'a link named %s shows only the feature that is asked for',
  async (name, ...args) => {
    await symlink(command, triad.folder.at(name));
    const trust = ['--vendor-key', triad.vendorKey, '--token-file', triad.at(2, 'data', 'admin.token')];
    const text = await outputOf([
      process.execPath,
      triad.folder.at(name),
      ...args,
      '-c',
      at(2),
      '-f',
      'mesh',
      ...trust,
    ]);
    expect(totalsIn(text)).toEqual([full]);
    expect(text).toMatch(/\n {4}ann desk desk .*, 3 licenses\n\t2 RESERVATIONs for USER zoe /);
  },
);

it('has the same text as lic status --lmstat with -a and -S, and no features without an option', async () => {
  const textOf = async (...args: string[]) => (await triad.lic(...args)).stdout.replace(/status on .*/, '');
  const all = await textOf('status', '--lmstat');
  expect(totalsIn(all)).toHaveLength(2);
  for (const flags of [['-a'], ['-f'], ['-S', 'ACME']]) expect(await textOf('lmstat', ...flags)).toBe(all);
  expect(await textOf('lmstat')).toMatch(/acme: UP v[\d.]+\n$/);
  expect(await textOf('lmstat', '-a', '--no-user-info', '-t', '9', '-s')).not.toContain('desk');
  expect(await textOf('lmstat', '-i', 'mesh')).toMatch(/_\nmesh +1.0 +5 +acme +31-dec-2099\n$/);
  expect(await textOf('lmstat', '-v')).toMatch(/^lmstat v[\d.]+ build \d+ \w+$/m);
  for (const flag of ['-f', '-i', '-S']) expect(await triad.lic('lmstat', flag, 'other')).toMatchObject({ code: 1 });
});

it('finds the servers in lists, license files and LM_LICENSE_FILE', async () => {
  const file = triad.folder.at('flexnet.dat');
  await writeFile(file, `SERVER 127.0.0.1 AABBCCDDEEFF ${triad.port(3)}\n`);
  const lists = [
    [1, 2, 3].map((rank) => at(rank)).join(),
    `${at(1)}:${file}`,
    `${file}.lic;${at(2)}`,
    `${triad.addresses[0]}`,
  ];
  for (const list of [...lists, file, triad.folder.at('license.json')])
    expect(totalsIn((await lmstat('-f', 'mesh', '-c', list)).stdout)).toEqual([full]);
  vi.stubEnv('LIC_SERVERS', undefined).stubEnv('LM_LICENSE_FILE', at(1));
  expect(totalsIn((await lmstat('-f', 'mesh')).stdout)).toEqual([full]);
  for (const list of ['', '99999@127.0.0.1', `${file}.lic`, triad.folder.at('policy')])
    expect(await lmstat('-c', list)).toMatchObject({ code: 2, stdout: '' });
});

it('reports each triad of a list, also one without TLS unless a CA is given', async () => {
  const list = `${at(1)}:${at(1, plain)}`;
  expect(totalsIn((await lmstat('-a', '-c', list)).stdout)).toHaveLength(3);
  const { code, stdout } = await lmstat('-f', 'draw', '-c', list);
  expect([code, stdout.match(/^License server status|No such feature/gm)]).toEqual([0, ['License server status']]);
  await writeFile(plain.folder.at('ca.pem'), '');
  expect(await lmstat('-c', at(1, plain), '--ca', plain.folder.at('ca.pem'))).toMatchObject({ code: 1 });
});

it('asks for no names from another machine that does not answer over TLS', async () => {
  await using user = plain.client('bea');
  await user.checkout('draw');
  const trust = ['--vendor-key', plain.vendorKey, '--token-file', plain.at(1, 'data', 'admin.token')];
  const textFrom = async (host: string) => (await lmstat('-a', '-c', `${plain.port(1)}@${host}`, ...trust)).stdout;
  expect(await textFrom('127.0.0.1')).toContain('bea');
  // It leads to loopback, but `lic` does not know that.
  const text = await textFrom('127.1');
  expect(text).toContain('Total of 1 license in use');
  expect(text).not.toContain('bea');
});

it('shows no server as UP without a quorum', async () => {
  await client.close();
  await triad.stop(1);
  await triad.stop(2);
  const { stdout } = await until('the loss of the quorum', async () => {
    const printed = await lmstat('-a', '-c', at(3));
    return printed.code === 1 && printed;
  });
  expect(stdout).toContain('lic3: license server DOWN');
  expect(stdout).not.toMatch(/UP|Users of/);
});
