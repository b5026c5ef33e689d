// @module-tag long
// Copies both examples out of packed tarballs, tests them, and builds the page's command, outside the checkout.
import { readFileSync } from 'node:fs';
import { copyFile, cp, writeFile } from 'node:fs/promises';
import { ed25519Scheme, signLicense } from '@lic/core';
import { freeBasePort } from '@lic/support/free-ports';
import { RunningProcess } from '@lic/support/lic-process';
import { slowProfile } from '@lic/support/patient-profile';
import { PostgresCluster, whyNoPostgres } from '@lic/support/postgres';
import { inRepository } from '@lic/support/repository';
import { outputOf } from '@lic/support/shell';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { installPacked, packPackages } from './install-packages.ts';

const page = readFileSync(inRepository('docs/run/custom/custom-command.md'), 'utf8');
const program = /```js acme-lic.mjs\n(.*?)```/s.exec(page)![1]!;

/** TCP under other schemes, which have more than letters. */
const h2 = `
import { createServer } from 'node:net';
import { socketTransport } from '@lic/sockets/node';
import { TcpConnection } from '@lic/transport-tcp/internal';

export const h2 = () => socketTransport({
  name: 'h2',
  schemes: { plain: 'h2', secure: 'h2+tls' },
  dialled: (connected) => new TcpConnection(connected),
  createServer: ({ describe, onConnection }) => ({
    server: createServer({ pauseOnConnect: true }),
    take: (socket) => onConnection(new TcpConnection(describe(socket))),
  }),
}, {});
`;

const product = `
import { readFileSync } from 'node:fs';
import { createClient } from '@lic/client/node';
import { h2 } from './h2.mjs';
import { unix } from './unix.mjs';

const client = createClient({ vendor: 'acme', vendorKey: readFileSync('vendor.pub', 'utf8'), transports: [unix(), h2()] });
const grant = await client.checkout('compare');
grant.on('resumed', () => console.log('resumed'));
grant.on('lost', () => console.log('the seat is lost'));
grant.on('ended', ({ code }) => console.log('the seat has ended: ' + code));
process.once('SIGINT', () => client.close());
console.log('holding');
`;

const names = ['a', 'b', 'c'];

let packed: TemporaryDirectory;
let project: TemporaryDirectory;
beforeAll(async () => {
  project = await TemporaryDirectory.make();
  packed = await TemporaryDirectory.make();
  await packPackages(['@lic/server', '@lic/client', '@lic/testkit', '@lic/postgres-consensus'], packed.path);
  await writeFile(project.at('package.json'), '{}');
  await installPacked(packed.path, project.path);
  await copyFile(inRepository('examples/unix-transport/dist/unix.js'), project.at('unix.mjs'));
  await copyFile(inRepository('examples/postgres-consensus/dist/index.js'), project.at('postgres.mjs'));
  await writeFile(project.at('h2.mjs'), h2);
  await writeFile(project.at('product.mjs'), product);
  await writeFile(
    project.at('acme-lic.mjs'),
    `import { h2 } from './h2.mjs';\n${program.replace('unix()', 'unix(), h2()')}`,
  );
});
afterAll(() => Promise.all([project, packed].map((directory) => directory[Symbol.asyncDispose]())));

function start(args: readonly string[], variables: readonly string[] = []): RunningProcess {
  const running = new RunningProcess('env', '-C', project.path, ...variables, process.execPath, ...args);
  onTestFinished(() => running[Symbol.asyncDispose]());
  return running;
}

async function run(...args: readonly string[]): Promise<{ code: number | null; text: string }> {
  const running = start(args);
  const code = await running.ended();
  return { code, text: running.lines.join('\n') };
}

/** Writes a license for one seat, and each server's files. The license's `h2://` addresses apply to all but `b`. */
async function writeSite(consensus: object): Promise<{ addresses: readonly string[]; webPort: number }> {
  const port = await freeBasePort();
  const vendor = await ed25519Scheme.generate();
  const socket = `unix://${project.at('b.sock')}`;
  const servers = [];
  const addresses = [];
  for (const [at, name] of names.entries()) {
    const identity = await ed25519Scheme.generate();
    const licensed = `h2://127.0.0.1:${port + 10 * at}`;
    const address = name === 'b' ? socket : licensed;
    servers.push({ name, rank: at + 1, address: licensed, key: identity.publicKey });
    addresses.push(address);
    const config = {
      license: 'license.json',
      vendorKey: 'vendor.pub',
      identity: `${name}.key`,
      data: name,
      listen: [address, `ws://127.0.0.1:${port + 10 * at + 1}`],
      servers: [{ name: 'b', addresses: [socket] }],
      profile: slowProfile,
      consensus,
    };
    await writeFile(project.at(`${name}.key`), identity.privateKeyPem, { mode: 0o600 });
    await writeFile(project.at(`${name}.json`), JSON.stringify(config));
  }
  const terms = {
    vendor: 'acme',
    licensee: 'Example GmbH',
    servers,
    features: [{ name: 'compare', version: '1.0', count: 1 }],
  };
  const license = await signLicense({
    id: 'ACME-1',
    issuedAt: new Date().toISOString(),
    privateKeyPem: vendor.privateKeyPem,
    terms,
  });
  await writeFile(project.at('license.json'), license);
  await writeFile(project.at('vendor.pub'), vendor.publicKey);
  return { addresses, webPort: port + 1 };
}

it('holds a seat through a kill of the leader, and a kill and a restart of the database', async ({ skip }) => {
  skip(whyNoPostgres !== undefined, whyNoPostgres);
  await using database = await PostgresCluster.start();
  const { addresses, webPort } = await writeSite({ kind: 'postgres', url: await database.createDatabase() });
  const lic = (...args: readonly string[]) =>
    run('acme-lic.mjs', ...args, '--servers', addresses.join(), '--vendor-key', 'vendor.pub');
  const serve = (name: string) => start(['acme-lic.mjs', 'serve', '-c', `${name}.json`, '--new', '--json']);
  const secondCheckout = async () => (await lic('checkout', 'compare')).text;

  const leader = serve('a');
  await leader.line('"ready"');
  await expect.poll(async () => (await lic('status')).text).toContain('ACME_LICENSE_SERVERS=');
  const [setting] = /ACME_LICENSE_SERVERS=\S+/.exec((await lic('status')).text)!;
  expect(setting).toBe(`ACME_LICENSE_SERVERS=${addresses.join()}`);
  const holder = start(['product.mjs'], [setting]);
  await holder.line('holding');
  const standbys = ['b', 'c'].map(serve);
  for (const standby of standbys) await standby.line('"ready"');
  expect(await (await fetch(`http://127.0.0.1:${webPort}/metrics`)).text()).toContain('lic_term');
  expect(await run('acme-lic.mjs', 'serve', '--check', '-c', 'b.json')).toEqual({
    code: 0,
    text: expect.stringContaining('b.sock is in use by this server'),
  });

  await leader.stop('SIGKILL');
  await holder.line('resumed');
  await database.primary.kill();
  await expect.poll(async () => (await lic('status')).text).toContain('No quorum');
  await database.primary.start();
  await expect.poll(secondCheckout).toContain('NO_SEATS');
  // A child process of the server reads the usage record.
  const report = ['report', '--servers', addresses[1]!, '--vendor-key', 'vendor.pub', '--token-file', 'b/admin.token'];
  expect(await run('acme-lic.mjs', ...report)).toEqual({ code: 0, text: expect.stringContaining('compare') });

  expect(await holder.stop('SIGINT')).toBe(0);
  expect(holder.lines.filter((line) => line.startsWith('the seat'))).toEqual(['the seat has ended: checkedIn']);
  for (const standby of standbys) expect(await standby.stop('SIGTERM')).toBe(0);
});

it("survives early signals, and shows the engine's refusal of its settings", async () => {
  await writeSite({ kind: 'postgres' });
  const signals = "process.kill(process.pid, 'SIGHUP'); process.kill(process.pid, 'SIGUSR1');";
  await writeFile(
    project.at('signalled.mjs'),
    readFileSync(project.at('acme-lic.mjs'), 'utf8').replace('await ', '') + signals,
  );
  const { code, text } = await run('signalled.mjs', 'serve', '-c', 'a.json');
  expect(text).toMatch(/consensus \(kind: postgres\): .*url.*\(CONFIG_INVALID\)/);
  expect(text).not.toContain('Debugger');
  expect(code).toBe(2);
});

/** Copies an example out of the installed testkit, as its README says, and installs and compiles it. */
async function copyOf(example: string): Promise<TemporaryDirectory> {
  const copy = await TemporaryDirectory.make();
  onTestFinished(() => copy[Symbol.asyncDispose]());
  await cp(project.at(`node_modules/@lic/testkit/examples/${example}`), copy.path, { recursive: true });
  await installPacked(packed.path, copy.path, ['@types/node', 'typescript', 'vitest']);
  // These tarballs have no declarations.
  await outputOf(['npm', 'run', 'build', '--', '--noCheck'], copy.path);
  return copy;
}

it('ships the Unix transport as a project whose tests pass', async () => {
  const copy = await copyOf('unix-transport');
  const cases = ['--maxWorkers=1', '--testNamePattern=carries a triad|keep kind, content and order'];
  expect(await outputOf(['npm', 'test', '--', ...cases], copy.path)).toMatch(/Test Files +2 passed \(2\)/);
});

it('ships the PostgreSQL engine as a project whose tests pass', async ({ skip }) => {
  skip(whyNoPostgres !== undefined, whyNoPostgres);
  const copy = await copyOf('postgres-consensus');
  // Vitest loads every test file. The example's own run in CI has all cases.
  const cases = ['--maxWorkers=1', '--testNamePattern=commits a command once if the connection breaks'];
  expect(await outputOf(['npm', 'test', '--', ...cases], copy.path)).toMatch(/Tests +1 passed/);
});
