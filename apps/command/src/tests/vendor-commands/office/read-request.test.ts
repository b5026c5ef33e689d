import { writeFile } from 'node:fs/promises';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { requestIn } from '@lic/vendor-commands/src/office/read-request.ts';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { lic } from '../../../testing/lic.ts';

it('issues a license for what lic identity prints', async () => {
  await using directory = await TemporaryDirectory.make();
  const office = ['--office', directory.path];
  await lic('office', 'init', '--vendor', 'acme', ...office);
  const identity = async (name: string, ...more: string[]) =>
    (await lic('identity', '-o', directory.at(name), '--address', name, ...more)).stdout;
  const [mail, json] = [directory.at('mail.txt'), directory.at('lic3.json')];
  await writeFile(mail, (await identity('lic1')) + (await identity('lic2', '--explain')));
  await writeFile(json, await identity('lic3', '--json'));
  const order = ['--product', 'studio=1', '--for', '1y', '--no-bind-hosts', '--dry-run'];
  const { stdout } = await lic('issue', 'example', '--request', mail, json, ...order, ...office);
  expect(stdout.match(/tls:\S+/g)).toEqual(['tls://lic1:7411', 'tls://lic2:7411', 'tls://lic3:7411']);
});

const key = 'ed25519:gTl3Dqh9F19Wo1Rmw0x-zMuNipG07jeiXfYPW4_Js5Q';
const server = { key, hostId: 'host:m0123456789abcdef', address: 'tls://lic1:7411' };

it('finds the lines in a mail, however it quotes them', () => {
  const [quotes, ends] = [fc.stringMatching(/^[> \t]*$/), fc.constantFrom('\n', '\r\n', ' \n\n')];
  fc.assert(
    fc.property(fc.lorem(), quotes, ends, (prose, quote, end) => {
      const lines = Object.entries(server).map(([name, value]) => `${quote}${name}  ${value}`);
      expect(requestIn([prose, ...lines, 'key figures', prose].join(end), 'mail').servers).toEqual([server]);
    }),
  );
});

it('accepts a machine without a host id', () => {
  const { address } = server;
  const printed = `key ${key}\nhostId (nothing identifies this machine)\naddress ${address}`;
  for (const text of [printed, JSON.stringify({ key, hostId: null, address })])
    expect(requestIn(text, 'mail').servers).toEqual([{ key, address }]);
});

it.each([
  [`key ${key}`, 'address tls://HOST:7411'],
  [`key ${key.slice(0, -5)}\naddress tls://lic1:7411`, 'servers[0].key'],
  ['Hello', 'lic request'],
])('refuses %j', (text, advice) => {
  const error = { code: 'REQUEST_INVALID', message: expect.stringContaining(advice) };
  expect(() => requestIn(text, 'mail')).toThrow(expect.objectContaining(error));
});
