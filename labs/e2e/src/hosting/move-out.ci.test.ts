import { mkdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { type Client, type ClientOptions, createClient, type Grant } from '@lic/client';
import { createClient as createProduct } from '@lic/client/node';
import { freeBasePort } from '@lic/support/free-ports';
import { HostingVendor } from '@lic/support/hosting-vendor';
import { askHttp } from '@lic/support/http-client';
import { lic, RunningProcess } from '@lic/support/lic-process';
import { previousRelease } from '@lic/support/releases';
import { runLic } from '@lic/support/run-lic';
import { sleep, until } from '@lic/support/waiting';
import { tls } from '@lic/transport-tcp';
import { expect, it, onTestFinished, vi } from 'vitest';
import { named } from '../operations/page.ts';
import { versionOf } from '../released/releases.ts';

const seats = 2;
const features = [
  { name: 'compare', version: '1', count: seats, leaseSeconds: 10, borrow: { longestSeconds: 86_400, countMax: 1 } },
  { name: 'view', version: '1', count: 1, leaseSeconds: 10, named: { changesMax: 1, per: 'year' } },
  { name: 'render', version: '1', count: 10, metered: 'once' },
];
const policy = 'policy: 1\nfeatures:\n  compare:\n    exclude: [{ user: mallory }]\n';
const bob = { user: 'bob', host: 'desk' };
const withVendor = 'The request was sent';
const ready = 'Give your users';

/** A hosted sale, and the machines that it moves to. */
async function movingCustomer(vendor: HostingVendor, count: number) {
  const { key, adminSecret, label } = await vendor.sellWithAdmin('example');
  const { directory } = vendor;
  await writeFile(directory.at('admin.secret'), adminSecret);
  const secret = ['--token-file', directory.at('admin.secret')];
  const port = await freeBasePort();
  const hosts = Array.from({ length: count }, (_, at) => `127.0.0.1:${port + 10 * at}`);
  const line = (rank: number): string[] => [
    ...['setup', vendor.officeUrl, key, '--dir', directory.at(`lic${rank}`)],
    ...['--servers', hosts.join(), '--as', `${hosts[rank - 1]}`],
  ];
  const servers = hosts.map((host) => `tls://${host}`);
  return {
    key,
    label,
    secret,
    servers,
    line,
    own: ['--servers', servers.join(), '--vendor-key', directory.at('vendor.pub')],
    setUp(rank: number, program = lic): RunningProcess {
      const command = new RunningProcess(process.execPath, program, ...line(rank), ...secret, '--yes');
      onTestFinished(() => command[Symbol.asyncDispose]());
      return command;
    },
    async accept(): Promise<void> {
      const orders = ['office', 'orders', '--office', vendor.office, '-k', directory.at('vendor.key'), '--json'];
      const [request] = JSON.parse(await run(orders)).serverRequests;
      await run([...orders, 'example', '--accept', request.reference]);
    },
  };
}

async function run(args: readonly string[], environment = {}): Promise<string> {
  const { code, stdout, stderr } = await runLic(args, environment);
  expect(code, stdout + stderr).toBe(0);
  return stdout;
}

/** Activates the key in a new home, and returns the variables of its user. */
async function activatedHome(vendor: HostingVendor, key: string): Promise<Record<string, string>> {
  const home = vendor.directory.at('ann');
  const variables = { HOME: home, XDG_STATE_HOME: `${home}/state`, XDG_CONFIG_HOME: `${home}/config` };
  await run(['activate', vendor.officeUrl, key, '--user'], variables);
  return variables;
}

/** A product that runs in this process, with the variables of that user. */
function productIn(variables: Record<string, string>, vendor: HostingVendor, options: { retake?: boolean } = {}) {
  for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value);
  onTestFinished(() => void vi.unstubAllEnvs());
  const { vendorKey, officeUrl: activation } = vendor;
  return createProduct({ vendor: 'acme', vendorKey, identity: bob, activation, transports: [tls()], ...options });
}

async function killHosting(vendor: HostingVendor): Promise<void> {
  process.kill(vendor.hostingPid, 'SIGKILL');
  await vendor.stopHosting();
}

type Pool = 'hosted' | 'own';

/** Users who take every seat that either pool gives them. The count rises only at a grant or when one resumes. */
class GreedyUsers implements AsyncDisposable {
  readonly violations: string[] = [];
  readonly #grants: { readonly pool: Pool; readonly grant: Grant }[] = [];
  readonly #clients: Client[] = [];
  #isOver = false;

  holding(pool: Pool): number {
    return this.#grants.filter((one) => one.pool === pool && one.grant.holds).length;
  }

  arriveAt(pool: Pool, route: Pick<ClientOptions, 'servers' | 'access'>, vendorKey: string): void {
    for (let user = 0; user < seats; user++) {
      const identity = { user: `${pool}${user}`, host: 'desk' };
      const client = createClient({ ...route, vendorKey, identity, transports: [tls()] });
      this.#clients.push(client);
      void this.#keepTaking(pool, client);
    }
  }

  async #keepTaking(pool: Pool, client: Client): Promise<void> {
    let grant: Grant | undefined;
    while (!this.#isOver) {
      if (grant?.holds !== true) {
        grant = await client.checkout('compare').catch(() => undefined);
        if (grant !== undefined) this.#grants.push({ pool, grant });
        grant?.on('resumed', () => this.#count());
        this.#count();
      }
      await sleep(500);
    }
  }

  #count(): void {
    const hosted = this.holding('hosted');
    const own = this.holding('own');
    // One seat is borrowed all the time.
    if (hosted + own + 1 > seats) this.violations.push(`${hosted} hosted and ${own} own seats beside the borrow`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isOver = true;
    await Promise.all(this.#clients.map((client) => client.close()));
  }
}

it('moves a customer out to a triad, with each step interrupted, and never exceeds its count', {
  tags: 'long',
  timeout: 900_000,
}, async () => {
  await using vendor = await HostingVendor.start(features);
  const { directory, vendorKey } = vendor;
  const customer = await movingCustomer(vendor, 3);
  const ann = await activatedHome(vendor, customer.key);
  await writeFile(directory.at('policy.yaml'), policy);
  await Promise.all([
    run(['policy', 'apply', directory.at('policy.yaml'), ...customer.secret], ann),
    run(['borrow', 'compare', '--for', '2h'], ann),
    run(['consume', 'render', '--count', '3'], ann),
  ]);
  await using product = productIn(ann, vendor, { retake: true });
  const viewing = await product.checkout('view');

  const route = await vendor.redeem(customer.key);
  await using users = new GreedyUsers();
  users.arriveAt('hosted', { servers: route.addresses, access: route.access }, vendorKey);
  users.arriveAt('own', { servers: customer.servers }, vendorKey);
  await until('a hosted seat', () => users.holding('hosted') === 1);
  await run(['hosting', 'copy', vendor.data, directory.at('before')]);

  // The registration and the wait for the vendor.
  let first = customer.setUp(1);
  await first.line('checkouts pause for at least six minutes');
  await first.line('This server is registered');
  await first.stop('SIGKILL');
  const second = customer.setUp(2);
  const third = customer.setUp(3);
  await third.line(withVendor);
  await vendor.stopOffice();
  await second.line('Still trying');
  await vendor.startOffice();
  await customer.accept();

  // The closing and the backup.
  await killHosting(vendor);
  first = customer.setUp(1);
  await first.line('Still trying to take the backup');
  await vendor.startHosting();
  await first.line('that the backup is complete');
  await first.stop('SIGKILL');
  await killHosting(vendor);
  await vendor.startHosting();

  // The restore fails at its last step, and the other two wait for it.
  const obstacle = directory.at('lic1/hosted-seats.backup.gz');
  await mkdir(obstacle);
  first = customer.setUp(1);
  expect(await first.ended(), first.lines.join('\n')).not.toBe(0);
  const served = await runLic(['serve', '-c', directory.at('lic1/config.yaml')]);
  expect(served.stderr, first.lines.join('\n')).toContain('has not been restored yet');
  for (const other of [second, third]) await other.line('to respond');
  await rm(obstacle, { recursive: true });

  // The first start.
  first = customer.setUp(1);
  await first.line('in 13 s: compare, view');
  await first.stop('SIGKILL');
  first = customer.setUp(1);
  for (const server of [first, second, third]) await server.line(ready);
  await until("a seat of the triad's", () => users.holding('own') === 1, { seen: () => first.lines });
  expect(first.lines.join('\n')).toContain('checkouts will open once all earlier grants have expired');

  // The product was never told of the move, and its user is still the only one who may view.
  // The move has lasted longer than its lease, so only the triad can have confirmed its seat.
  await until('the product at the triad', () => viewing.holds);
  const asAdmin = [...customer.own, ...customer.secret];
  // A metered feature has no lease of its own, so it opens after the default hold of hosted seats, 361 s.
  const isAllOpen = async () => JSON.parse((await runLic(['status', '--json', ...asAdmin])).stdout).open === true;
  await until('all features to open', isAllOpen, { boundMs: 480_000 });
  const [shown, names, usage, overdrawn] = await Promise.all([
    run(['policy', 'show', ...asAdmin]),
    run(['name', ...asAdmin]),
    run(['report', 'verify', directory.at('lic3/data/usage'), '--vendor-key', vendorKey, '--json']),
    runLic(['consume', 'render', '--count', '8', ...customer.own]),
  ]);
  expect(shown).toContain('mallory');
  expect(names).toContain('bob');
  expect(JSON.parse(usage)).toMatchObject({ holds: true, first: { record: 1 } });
  expect(overdrawn).toMatchObject({ code: 1, stderr: expect.stringContaining('Denied') });
  await run(['consume', 'render', '--count', '7', ...customer.own]);

  // The copy knows nothing of the move, and the office can't tell it.
  await Promise.all([vendor.stopHosting(), vendor.stopOffice()]);
  await vendor.startHosting(directory.at('before'));
  const hosted = { servers: route.addresses, access: route.access, vendorKey, identity: bob, controlWaitMs: 2_000 };
  await using late = createClient({ ...hosted, transports: [tls()] });
  const metrics = async (): Promise<string> => (await askHttp(`${vendor.monitoringUrl}/metrics`)).body;
  await expect(late.checkout('view')).rejects.toThrow();
  await until('a refusal for want of the office', async () => /outcome="office"} [1-9]/.test(await metrics()));
  await vendor.startOffice();
  await run(['hosting', 'erase', customer.label, '--data', directory.at('before'), '--yes']);
  await expect(late.checkout('view')).rejects.toThrow();
  await until('a refusal of the access', async () => /outcome="access"} [1-9]/.test(await metrics()));
  expect(await metrics()).toContain('\nlic_hosting_wake_ups_total 0\n');
  expect(users.holding('hosted')).toBe(0);
  expect(users.violations).toEqual([]);
});

it('resumes a running seat on the new server, which ignores personal keys', {
  tags: 'long',
  timeout: 180_000,
}, async () => {
  // The default lease outlasts the move, so the backup has the seat. The other feature opens soon after the move.
  await using vendor = await HostingVendor.start([
    { name: 'compare', version: '1', count: seats },
    { name: 'merge', version: '1', count: seats, leaseSeconds: 10 },
  ]);
  const customer = await movingCustomer(vendor, 1);
  const home = await activatedHome(vendor, customer.key);
  await run(['user', 'add', 'ann', '-o', vendor.directory.at('ann.key'), ...customer.secret], home);
  await run(['user', 'require', 'on', ...customer.secret], home);
  const key = (await readFile(vendor.directory.at('ann.key'), 'utf8')).trim();
  // The first pull of a new process reports the keys, which saves the wait between two pulls.
  await vendor.stopHosting();
  await vendor.startHosting();
  const stopRequiring = named('lic user require off');
  await customer.setUp(1).line(stopRequiring);
  await run([...stopRequiring.split(' ').slice(1), ...customer.secret], home);
  await vendor.stopHosting();
  await vendor.startHosting();
  await activatedHome(vendor, key);
  const takeSeat = ['run', '--feature', 'merge', '--', process.execPath, '--version'];
  await run(takeSeat, home);

  await using product = productIn(home, vendor);
  const grant = await product.checkout('compare');
  const ends: string[] = [];
  grant.on('ended', ({ code }) => void ends.push(code));

  // The move stays open while its command does not run.
  const interrupted = customer.setUp(1);
  await interrupted.line('Your own servers ignore personal keys');
  await interrupted.line(withVendor);
  await interrupted.stop('SIGKILL');
  await customer.accept();
  await vendor.stopHosting();
  await vendor.startHosting();
  await expect(product.checkout('compare')).rejects.toMatchObject({
    code: 'NO_SERVER',
    message: expect.stringMatching(/The hosted seats of .+ are paused\. The seats are being moved/),
  });

  await customer.setUp(1).line(ready);
  expect(ends).toEqual([]);
  // The program makes no further call. It can learn of a revocation only by resuming its session at the new server.
  // On a busy machine, the server may fail to confirm the command, whether it has carried it out or not.
  const revoke = ['revoke', grant.id, ...customer.own, ...customer.secret];
  await until('the revocation', async () => ends.length > 0 || (await runLic(revoke)).code === 0);
  await until('the end of the seat', () => ends.length > 0);
  expect(ends).toEqual(['revoked']);

  // A program without a personal key gets a seat, under the name that it claims.
  const { vendorKey } = vendor;
  await using keyless = createClient({ servers: customer.servers, vendorKey, identity: bob, transports: [tls()] });
  await until('open checkouts', () => keyless.checkout('merge'));
  expect(await run(['status', '--lmstat', ...customer.own, ...customer.secret])).toContain('bob');
  await keyless.close();
  await run(takeSeat, home);
});

it('moves to one server for a later admin, after a call-off without hosting', {
  tags: 'long',
  timeout: 180_000,
}, async () => {
  await using vendor = await HostingVendor.start(features);
  const customer = await movingCustomer(vendor, 1);
  const unconfirmed = await runLic([...customer.line(1), ...customer.secret]);
  expect(unconfirmed).toMatchObject({ code: 2, stderr: expect.stringContaining('--yes') });
  const guessed = await runLic([...customer.line(1), '--yes'], { LIC_ADMIN_TOKEN: customer.key });
  expect(guessed.stderr).toContain('not a current administrator secret');

  const ann = await activatedHome(vendor, customer.key);
  const removed = ['--token-file', vendor.directory.at('removed.secret')];
  await rename(vendor.directory.at('admin.secret'), vendor.directory.at('removed.secret'));
  await run(['admin', 'add', 'bea', '--role', 'admin', '-o', vendor.directory.at('admin.secret'), ...removed], ann);
  await run(['admin', 'remove', 'admin', ...customer.secret], ann);
  // The first pull of a new process reports both changes, which saves the wait between two pulls.
  await vendor.stopHosting();
  await vendor.startHosting();

  const calledOff = customer.setUp(1);
  await calledOff.line(withVendor);
  await vendor.stopHosting();
  expect((await runLic([...customer.line(1), ...removed, '--call-off'])).stderr).toContain('FORBIDDEN');
  const callOff = [...customer.line(1), ...customer.secret, '--call-off'];
  expect(await run(callOff)).toContain('The move was cancelled');
  await calledOff.line('cancelled this move');

  await customer.setUp(1).line("but can't reach it");
  expect(await run(callOff)).toContain('No move is pending');
  await vendor.startHosting();

  // The customer's `lic` may be older than the vendor's.
  const server = customer.setUp(1, (await versionOf(previousRelease)).lic);
  await server.line(withVendor);
  await customer.accept();
  await server.line(ready);
  expect(await run(['admin', 'list', ...customer.own, ...customer.secret])).toContain('bea');
  expect((await runLic(callOff)).stderr).toContain('MOVE_SIGNED');
});
