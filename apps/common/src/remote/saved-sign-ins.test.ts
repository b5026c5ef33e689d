import { readdir, stat, writeFile } from 'node:fs/promises';
import { runtime } from '@lic/runtime';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { afterEach, expect, it, vi } from 'vitest';
import { forgetSignIn, saveSignIn } from './saved-sign-ins.ts';
import { resolveServers } from './server-list.ts';

afterEach(() => vi.unstubAllEnvs());

const save = (secret: string, addresses: string[], inMs = 60_000) =>
  saveSignIn({ secret, name: 'ann', addresses, until: new Date(runtime.now() + inMs).toISOString() });
const tokensAt = async (servers: string) => (await resolveServers({ servers })).map(({ token }) => token);

it('each triad gets the secret of its own sign-in, until that is replaced, forgotten or expired', async () => {
  await using home = await TemporaryDirectory.make();
  vi.stubEnv('XDG_STATE_HOME', home.path);
  expect(await tokensAt('tls://a:7411')).toEqual([undefined]);
  await save('old', ['tls://a:7411']);
  await save('first', ['tls://b:7411', 'tls://a:7411']);
  await save('second', ['tls://a:7421']);
  await save('expired', ['tls://a:7431'], -1);
  const names = (await readdir(home.at('lic', 'sign-ins'))).filter((name) => name !== '.gitignore');
  for (const name of names) expect((await stat(home.at('lic', 'sign-ins', name))).mode & 0o777).toBe(0o600);
  await writeFile(home.at('lic', 'sign-ins', 'damaged.json'), '{');

  expect(await tokensAt('tcp://A:7411,tls://alias:7411')).toEqual(['first', 'first']);
  expect([await tokensAt('tls://a:7421'), await tokensAt('tls://a:7431')]).toEqual([['second'], [undefined]]);
  await forgetSignIn(['tls://b:7411']);
  expect([await tokensAt('tls://a:7411'), await tokensAt('tls://a:7421')]).toEqual([[undefined], ['second']]);
  vi.stubEnv('LIC_ADMIN_TOKEN', 'given');
  expect(await tokensAt('tls://a:7421')).toEqual(['given']);
});
