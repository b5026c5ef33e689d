import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { createInterface } from 'node:readline';
import { createClient, type Grant, type GrantEvents } from '@lic/client';
import { lic } from '@lic/support/lic-process';
import { inRepository } from '@lic/support/repository';
import { runLic } from '@lic/support/run-lic';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { tls } from '@lic/transport-tcp';
import { expect, it, onTestFinished } from 'vitest';

const next = (grant: Grant, event: keyof GrantEvents) => new Promise((resolve) => grant.on(event, resolve));

/** Starts `lic test-server`, and a product that uses it. */
async function start(input: 'pipe' | 'ignore', ...args: readonly string[]) {
  const child = spawn(process.execPath, [lic, 'test-server', ...args], { stdio: [input, 'pipe', 'inherit'] });
  onTestFinished(() => void child.kill('SIGKILL'));
  const lines = createInterface(child.stdout!)[Symbol.asyncIterator]();
  const read = async () => JSON.parse((await lines.next()).value);
  const { vendorKey, tlsServers: servers } = await read();
  const product = createClient({ servers, vendorKey, transports: [tls()], identity: { user: 'ann', host: 'desk' } });
  const send = (line: string) => {
    child.stdin?.write(`${line}\n`);
    return read();
  };
  return { child, product, send, exited: once(child, 'exit') };
}

it('lic test-server carries out each command on its input, and exits at the end of it', { tags: 'slow' }, async () => {
  await using directory = await TemporaryDirectory.make();
  await writeFile(directory.at('terms.yaml'), 'vendor: acme\nfeatures:\n  - { name: mesh, vendorData: gold }\n');
  const { child, product, send, exited } = await start('pipe', 'compare=3', '--terms', directory.at('terms.yaml'));
  const denial = (feature: string) => product.checkout(feature).catch(({ code }) => code);
  const [seat, mesh] = [await product.checkout('compare'), await product.checkout('mesh')];
  expect(mesh.vendorData).toBe('gold');

  expect(await send('occupy compare')).toEqual({ ok: true, count: 2 });
  expect(await denial('compare')).toBe('NO_SEATS');
  await send('release compare');
  const grant = { id: seat.id, feature: 'compare', version: '1.0', count: 1, user: 'ann', host: 'desk' };
  expect((await send('grants')).grants).toEqual([{ ...grant, state: 'active' }, expect.anything()]);
  await send('deny compare');
  expect(await denial('compare')).toBe('EXCLUDED');
  expect(await send('  allow   compare\r')).toEqual({ ok: true });

  const resumed = next(seat, 'resumed');
  await send('kill');
  expect(await send('grants')).toMatchObject({ ok: false, code: 'NO_SERVER' });
  await send('restart');
  await resumed;
  const ends = Promise.all([next(seat, 'ended'), next(mesh, 'ended')]);
  await send('revoke compare needed  elsewhere');
  await send('expire mesh');
  expect(await ends).toMatchObject([{ code: 'revoked', note: 'needed  elsewhere' }, { code: 'expired' }]);

  await send('reload solve=uncounted');
  expect(await product.checkout('solve', { count: 99 })).toMatchObject({ count: 99 });
  await send('reload [{"name":"scan","count":5,"metered":"day"}]');
  expect(await product.consume('scan')).toMatchObject({ left: 4 });
  for (const wrong of ['kil', 'deny', 'deny compare', 'release scan', 'reload', 'reload [', 'reload [{"nam":"a"}]'])
    expect(await send(wrong), wrong).toMatchObject({ ok: false, code: 'INVALID_ARGUMENT' });

  await product.close();
  child.stdin?.end();
  expect(await exited).toEqual([0, null]);
});

it('lic test-server runs as a background job without input, until a signal', { tags: 'slow' }, async () => {
  const { child, product, exited } = await start('ignore', '--terms', inRepository('examples/acme.terms.json'));
  expect(await product.checkout('compare')).toMatchObject({ holds: true });
  await product.close();
  child.kill('SIGTERM');
  expect(await exited).toEqual([0, null]);
});

it.each([
  [[], 'Specify the features'],
  [['compare=many'], '"compare=many" is not a feature'],
])('lic test-server %j says what is wrong', { tags: 'slow' }, async (args, message) => {
  expect(await runLic(['test-server', ...args])).toMatchObject({ code: 2, stderr: expect.stringContaining(message) });
});
