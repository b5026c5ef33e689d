import { cp, mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { dayMs } from '@lic/runtime/internal/durations';
import { freeBasePort } from '@lic/support/free-ports';
import { LicProcess, RunningProcess } from '@lic/support/lic-process';
import { PostgresCluster } from '@lic/support/postgres';
import { runLic } from '@lic/support/run-lic';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { until } from '@lic/support/waiting';
import { today } from '../releases.ts';
import { openDesktop, vendor } from '../sales.ts';
import { dumpDatabase, type StoreKind } from '../stores.ts';
import {
  downtimeMs,
  type HostedAnswers,
  type HostedSale,
  type MovedKeys,
  oldKeys,
  teamPolicy,
} from './hosted-sample.ts';
import { importCustomers } from './write-imported.ts';
import { accessOf, personalKeyIn, type Run, roundsUntilSnapshot, type Site } from './writer-site.ts';

const features = [
  { name: 'compare', version: '12.0', count: 3, borrow: { longestSeconds: 31_622_400, countMax: 1 } },
  { name: 'view', version: '1.0', count: 1 },
  { name: 'render', version: '1.0', count: 100, metered: 'once' },
];

/** The files of the vendor, the product and the administrators, which are the same for each store. */
const files = [
  ...['vendor.key', 'vendor.pub', 'office.secret', 'hosting.secret'],
  ...['desktop', 'compare.borrow', 'state', 'olga.secret', 'rolf.secret', 'personal'],
];

/** The paths or URLs of the office and of the hosted seats. */
interface Places {
  readonly office: string;
  readonly seats: string;
}

/** Writes hosted customers and their office into `directory`, as `samples/README.md` lists them. */
export async function writeHosted(kind: StoreKind, directory: string): Promise<void> {
  await using scratch = await TemporaryDirectory.make();
  await using cluster = kind === 'postgres' ? await PostgresCluster.start() : undefined;
  const answers = await runVendor(scratch, {
    office: (await cluster?.createDatabase('office')) ?? scratch.at('office'),
    seats: (await cluster?.createDatabase('seats')) ?? scratch.at('seats'),
  });

  await mkdir(directory, { recursive: true });
  for (const name of files) await cp(scratch.at(name), join(directory, name), { recursive: true });
  for (const name of ['office', 'seats']) {
    if (cluster === undefined) await cp(scratch.at(name), join(directory, name), { recursive: true });
    else await dumpDatabase(cluster, name, join(directory, `${name}.sql`));
  }
  await writeFile(join(directory, 'answers.json'), `${JSON.stringify(answers, null, 2)}\n`);
}

/** Plays the history of all customers, and kills both services while `team` holds seats. */
async function runVendor(scratch: TemporaryDirectory, places: Places): Promise<HostedAnswers> {
  const run = commandsOf(scratch, places);
  const start = (...args: readonly string[]) => new LicProcess(...args, '--json');
  const port = await freeBasePort();
  const listen = `127.0.0.1:${port}`;
  const catalog = {
    vendor,
    hosting: { addresses: [`tls://${listen}`], generation: 2 },
    products: { studio: { features } },
  };
  await writeFile(scratch.at('catalog.yaml'), JSON.stringify(catalog));
  await run(['office', 'init', '--vendor', vendor]);
  await run(['keygen', '-o', scratch.path]);
  await run(['office', 'catalog', '--replace', scratch.at('catalog.yaml')]);
  await run(['office', 'hosting-secret', '-o', scratch.at('hosting.secret')]);

  const secrets = ['--secret', scratch.at('office.secret'), '-k', scratch.at('vendor.key')];
  await using office = start('office', 'serve', '--office', places.office, ...secrets, '--listen', '127.0.0.1:0');
  const { url }: { url: string } = JSON.parse(await office.line('"ready"'));
  const data = ['--secret', scratch.at('hosting.secret'), '--data', places.seats];
  const serve = ['hosting', 'serve', '--office-url', url, ...data, '--listen', listen];
  // A process whose clock differs from the database's stores no time.
  if (places.seats === scratch.at('seats')) await runEarlier(serve, scratch);
  await using hosting = start(...serve);
  await hosting.line('"ready"');
  const site = { scratch, url, run, vendorKey: (await readFile(scratch.at('vendor.pub'), 'utf8')).trim() };

  const replaced = await sell(site, 'team');
  const key = await run(['office', 'key', 'team', '--replace']);
  const { adminSecret } = JSON.parse(await run(['office', 'admin-secret', 'team', '--replace', '--json']));
  const team = { key, adminSecret, label: replaced.label, access: await accessOf(site, key) };
  const sales = { team, moved: await sell(site, 'moved'), unused: await sell(site, 'unused') };
  const ownHost = `127.0.0.1:${port + 10}`;
  const movedKeys = await moveOut(site, sales.moved, ownHost);
  await using imported = await importCustomers(site);

  const desktop = { directory: scratch.path, url, vendorKey: site.vendorKey };
  await using ann = await openDesktop(today.library, desktop);
  await ann.activate(key);
  await administer(site, team);
  await using ben = await openDesktop(today.library, { ...desktop, user: 'ben' });
  await ann.checkout('compare');
  await ann.borrow('compare', {
    store: today.library.fileBorrowStore(scratch.at('compare.borrow')),
    for: 365 * dayMs,
  });
  await ann.consume('render', { count: 5 });
  await ben.checkout('compare', { count: 2 }).catch(() => {});
  for (let round = 0; round < roundsUntilSnapshot; round++) await (await ben.checkout('view')).checkin();
  await ben.checkout('compare');
  await ben.consume('render', { count: 2 });
  await until("the office's figures", async () => {
    // The process pulls before it denies a feature that the license lacks.
    await ben.checkout('unheard-of').catch(() => {});
    return JSON.parse(await run(['customers', 'team', '--json'])).seatUse;
  });

  // An export makes the server sign the usage record.
  const usage = (await run(['report', 'export'])).split('\n');
  const status = JSON.parse(await run(['status', '--json']));
  await hosting.stop('SIGKILL');
  await office.stop('SIGKILL');
  const atMs = Date.now();
  const customers: Record<string, object> = {};
  for (const name of Object.keys({ ...sales, ...oldKeys }))
    customers[name] = JSON.parse(await run(['customers', name, '--json']));
  return {
    atMs,
    sales,
    customers,
    ownAddress: `tls://${ownHost}`,
    replaced: { key: replaced.key, adminSecret: replaced.adminSecret },
    status,
    usage,
    imported: imported.answers,
    movedKeys,
  };
}

/** Starts and stops a hosting process whose clock is behind, so that the next one finds a downtime. */
async function runEarlier(serve: readonly string[], scratch: TemporaryDirectory): Promise<void> {
  await writeFile(scratch.at('shift'), String(-downtimeMs));
  const node = [process.execPath, '--import', new URL('../../shifted-clock.mjs', import.meta.url).href];
  const command = [...node, today.lic, ...serve, '--json'];
  await using hosting = new RunningProcess('env', `CLOCK_SHIFT_FILE=${scratch.at('shift')}`, ...command);
  await hosting.line('"ready"');
  await hosting.stop('SIGTERM');
}

function commandsOf(scratch: TemporaryDirectory, { office }: Places): Run {
  const machine = {
    LIC_OFFICE: office,
    LIC_OFFICE_SECRET: scratch.at('office.secret'),
    XDG_STATE_HOME: scratch.at('state'),
    XDG_CONFIG_HOME: scratch.at('config'),
  };
  return async (args, variables = {}) => {
    const { code, stdout, stderr } = await runLic(args, { ...machine, ...variables });
    if (code !== 0) throw new Error(`lic ${args.join(' ')}: ${stdout}${stderr}`);
    return stdout.trim();
  };
}

async function sell(site: Site, customer: string): Promise<HostedSale> {
  const terms = ['--product', 'studio=1', '--for', '2098-12-31', '--hosted', '--json'];
  const { key, adminSecret } = JSON.parse(await site.run(['sell', customer, ...terms]));
  const { label } = JSON.parse(await site.run(['customers', customer, '--json']));
  return { key, adminSecret, label, access: await accessOf(site, key) };
}

/** Signs `admin` in, who applies a policy, adds an administrator, and adds and removes another. */
async function administer({ run, scratch, url }: Site, { key, adminSecret }: HostedSale): Promise<void> {
  await run(['login', '--activation', url], { SAMPLE_VENDOR_LICENSE_KEY: key, LIC_ADMIN_TOKEN: adminSecret });
  await writeFile(scratch.at('policy.yaml'), teamPolicy);
  await run(['policy', 'apply', scratch.at('policy.yaml')]);
  await run(['admin', 'add', 'olga', '--role', 'admin', '-o', scratch.at('olga.secret')]);
  await run(['admin', 'add', 'rolf', '--role', 'operator', '-o', scratch.at('rolf.secret')]);
  await run(['admin', 'remove', 'rolf']);
}

/** Uses the hosted seats of `moved`, and moves them to a server of its own, which the sample leaves out. Resolves to its personal keys. */
async function moveOut({ scratch, url, run }: Site, sale: HostedSale, host: string): Promise<MovedKeys> {
  const variables = { LIC_ACTIVATION: url, SAMPLE_VENDOR_LICENSE_KEY: sale.key };
  await run(['consume', 'render'], variables);
  const user = (...args: readonly string[]) =>
    run(['user', ...args], { ...variables, LIC_ADMIN_TOKEN: sale.adminSecret });
  const keys = { valid: personalKeyIn(await user('add', 'ann')), removed: personalKeyIn(await user('add', 'ben')) };
  await user('remove', 'ben');
  await writeFile(scratch.at('moved.secret'), sale.adminSecret);
  const options = ['--dir', scratch.at('own'), '--as', host, '--token-file', scratch.at('moved.secret'), '--yes'];
  await using setup = new LicProcess('setup', url, sale.key, ...options);
  await setup.line('You can interrupt');
  const [request] = JSON.parse(await run(['office', 'orders', '--json'])).serverRequests;
  await run(['office', 'orders', 'moved', '--accept', request.reference, '-k', scratch.at('vendor.key')]);
  await setup.line('after its start');
  return keys;
}
