import { spawn } from 'node:child_process';
import { startTestServer } from '@lic/server/src/test-server/start-test-server.ts';
import { exitCodeOf, spawnSync } from '@lic/support/children';
import { inRepository } from '@lic/support/repository';
import { expect, it } from 'vitest';
import { desktop } from './desktop.ts';

const borrow = { longestSeconds: 7200, countMax: 1, returnsMax: 1, returnsPer: 'year' } as const;

/** Runs a product after a line of the shell, and returns its output. Nobody reads its standard error. */
async function outputOf(code: string, setUp: string, wrapper: readonly string[] = []): Promise<string> {
  await desktop();
  await using server = await startTestServer({ features: [{ name: 'cad', borrow }] });
  const program = `
    import fs from 'node:fs';
    import { openBorrow } from '@lic/client';
    import { createClient, fileBorrowStore } from '@lic/client/node';
    import { tcp } from '@lic/transport-tcp';
    const { servers, vendorKey } = ${JSON.stringify({ servers: server.servers, vendorKey: server.vendorKey })};
    const client = createClient({ servers, vendorKey, transports: [tcp()], identity: { user: 'ann', host: 'desk' } });
    ${code}
    await client.close();`;
  const node = [process.execPath, '--input-type=module', '-e', program];
  const options = { cwd: inRepository('apps/server') };
  const child = spawn('env', [...wrapper, 'sh', '-ec', `${setUp}; exec "$@"`, 'sh', ...node], options);
  const [output, status] = await Promise.all([child.stdout.toArray(), exitCodeOf(child, 50_000)]);
  expect(status).toBe(0);
  return output.join('').trim();
}

it.for([
  ['a named pipe without a reader', 'mkfifo ~/log; export LIC_LOG=~/log'],
  ['a named pipe', 'mkfifo ~/log; exec 3<>~/log; export LIC_LOG=~/log'],
  ['a pipe as standard error', 'mkfifo ~/log; exec 2<>~/log; export LIC_LOG=stderr'],
  ['a socket as standard error', 'export LIC_LOG=stderr'],
] as const)('LIC_LOG blocks no call and no exit if %s stalls', async ([, setUp]) => {
  const code = `
    for (let line = 0; line < 500; line++) {
      await client.checkout('x'.repeat(3000)).catch(() => {});
      await new Promise(setImmediate);
    }
    console.log((await client.checkout('cad')).holds);`;
  expect(await outputOf(code, setUp)).toBe('true');
});

it.for([
  ['stays full', '{ ...file, remove: () => file.remove().then(fill) }'],
  ['has no hard links', '{ ...file, backUp: undefined }'],
])('a refused return leaves the borrow usable on a full disk that %s', async ([, store], { skip }) => {
  skip(spawnSync('unshare', ['--mount', 'true']).status !== 0, 'it needs a mount namespace');
  const code = `
    process.chdir(process.env.HOME);
    const fill = () => fs.promises.appendFile('filler', Buffer.alloc(1 << 20)).catch(() => {});
    const file = fileBorrowStore('borrow');
    const store = ${store};
    await client.borrow('cad', { store, for: 3_600_000 });
    await client.returnBorrow(file);
    await client.borrow('cad', { store, for: 3_600_000 });
    await fill();
    const { code } = await client.returnBorrow(store).catch((error) => error);
    console.log(code, (await openBorrow({ store, vendorKey, host: 'desk' })).holds, ...fs.readdirSync('.'));`;
  const output = await outputOf(code, 'mount -t tmpfs -o size=64k none ~', ['unshare', '--mount']);
  expect(output).toBe('BORROW_NOT_RETURNABLE true borrow filler');
});
