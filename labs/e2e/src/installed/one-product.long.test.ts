// A vendor and a customer who have only the release's files. Each product in `products` is built once, with the
// vendor's key and a trial inside. It prints where its seat is from, holds it until its input ends, and exits with 3 if
// it ever lost the seat.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { productVersion } from '@lic/common/src/system/product-version.ts';
import { freeBasePort } from '@lic/support/free-ports';
import { RunningProcess } from '@lic/support/lic-process';
import { RunningProduct } from '@lic/support/running-product';
import { sh } from '@lic/support/shell';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { triadStatus } from '@lic/support/triad-status';
import { until } from '@lic/support/waiting';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { buildMsMax, missingInRelease, releaseDirectory } from './artifacts.ts';

const kit = `lic-c-${productVersion}-linux-${process.arch}`;
const tarball = `lic-${productVersion}.tgz`;
const jar = `lic-client-${productVersion}.jar`;
const wheel = `lic_client-${productVersion}-py3-none-any.whl`;

const products = [
  {
    language: 'C',
    source: 'product.c',
    library: `${kit}.tar.gz`,
    build: `tar -xf $release/${kit}.tar.gz && cc product.c -I${kit}/include ${kit}/lib/liblic.a -o product`,
    command: './product',
  },
  {
    language: 'JavaScript',
    source: 'product.mjs',
    library: tarball,
    build: `npm init -y && npm install --offline $release/${tarball}`,
    command: 'node product.mjs',
  },
  {
    language: 'Java',
    source: 'Product.java',
    library: jar,
    build: `cp $release/${jar} . && javac -cp ${jar} Product.java`,
    command: `java -cp ${jar}:. Product`,
  },
  {
    language: 'Python',
    source: 'product.py',
    library: wheel,
    build: `python3 -m venv venv && venv/bin/pip install --no-index $release/${wheel}`,
    command: 'venv/bin/python product.py',
  },
];

const catalog = { vendor: 'acme', products: { studio: { features: [{ name: 'compare', version: '12.0' }] } } };
const ranks = [1, 2, 3];

let release: string;
let directory: TemporaryDirectory;
const servers = new Map<number, RunningProcess>();

const run = (script: string, cwd = directory.path) => sh(`release='${release}'; PATH=$release:$PATH\n${script}`, cwd);
const read = (file: string) => readFileSync(directory.at(file), 'utf8');
const issue = (customer: string, order: string) =>
  run(`lic issue ${customer} --office office --product studio=1 ${order} -k keys/vendor.key -o ${customer}.lic`);
const configOf = (rank: number) => directory.at(`lic${rank}/lic.yaml`);
const status = () => triadStatus(ranks.map(configOf), directory.at('keys/vendor.pub'));

/** Starts the servers that don't run, and waits until all are in sync. */
async function startServers(...options: string[]): Promise<void> {
  for (const rank of ranks.filter((one) => servers.get(one)?.isRunning !== true))
    servers.set(rank, new RunningProcess(join(release, 'lic'), 'serve', '-c', configOf(rank), ...options));
  await until('three servers in sync', () => status().then(({ quorum, degraded }) => quorum && !degraded), {
    seen: () => [...servers.values()].map(({ lines }) => lines),
  });
}

beforeAll(async () => {
  release = await releaseDirectory();
  directory = await TemporaryDirectory.make();
  await run('lic keygen -o keys && lic office init --office office --vendor acme');
  writeFileSync(directory.at('office/catalog.yaml'), JSON.stringify(catalog));
  await issue('trial', '--trial 30d');

  const port = await freeBasePort();
  for (const rank of ranks)
    await run(
      `lic request --identity lic${rank} --name lic${rank} --address tls://127.0.0.1:${port + 10 * (rank - 1)} -o lic${rank}.json`,
    );
  // The office warns of servers on one machine.
  await issue('site', '--for 1y --request lic?.json --yes');
  for (const rank of ranks)
    await run(`cd lic${rank} && cp ../site.lic .
      lic init --license site.lic --vendor-key ../keys/vendor.pub --bind 127.0.0.1 --no-web
      echo 'failback: sticky' >>lic.yaml`);
  await startServers('--new');
}, buildMsMax);

afterAll(async () => {
  for (const server of servers.values()) await server[Symbol.asyncDispose]();
  await directory?.[Symbol.asyncDispose]();
});

it.for(products)(
  'one product in $language runs as a trial, on a single seat, and on a triad through a kill -9',
  { timeout: buildMsMax },
  async ({ language, source, library, build, command }, { skip }) => {
    const missing = await missingInRelease(library);
    skip(missing !== '', missing);
    await using home = await TemporaryDirectory.make();
    const code = readFileSync(join(import.meta.dirname, 'products', source), 'utf8')
      .replace(/.@VENDOR_KEY@./, () => JSON.stringify(read('keys/vendor.pub').trim()))
      .replace(/.@TRIAL@./, () => JSON.stringify(read('trial.lic')));
    writeFileSync(home.at(source), code);
    await run(build, home.path);

    const argv = ['env', '-C', home.path, ...command.split(' ')];
    const product = { language, missing: () => missing, command: async () => argv };
    const env = { PATH: process.env.PATH, HOME: home.path, XDG_STATE_HOME: home.path, XDG_CONFIG_HOME: home.path };
    const start = (setting?: string) =>
      new RunningProduct({ product, argv, env: { ...env, ACME_LICENSE_SERVERS: setting } }, 'compare');
    /** Holds the license's only seat through `event`. A second copy then gets none, and no trial instead. */
    const hold = async (setting?: string, event?: () => Promise<void>) => {
      await using first = start(setting);
      await first.granted();
      await event?.();
      await using second = start(setting);
      expect(await second.end()).toBe(1);
      expect(second.lines.join('\n')).toContain('NO_SEATS');
      expect(await first.end()).toBe(0);
      return first.lines;
    };

    expect(await hold()).toEqual(['granted trial']);

    const customer = `user-of-${language.toLowerCase()}`;
    await issue(customer, `--for 1y --host-id ${(await run(`${command} --host-id`, home.path)).trim()}`);
    expect(await hold(directory.at(`${customer}.lic`))).toEqual(['granted file']);

    await startServers();
    expect(await hold(directory.at('site.lic'), killLeader)).toEqual(['granted server']);
    // Only a checkin at the new leader frees the seat so soon: reclaiming it takes 73 s.
    await until('the seat is free', async () => (await status()).grants.length === 0, { boundMs: 30_000 });
  },
);

/** Resolves when another leader has the one grant, and its product's connection. */
async function killLeader(): Promise<void> {
  const { leader, term, grants } = await until('a leader', async () => {
    const report = await status();
    const leader = servers.get(report.inControl ?? 0);
    return leader !== undefined && report.grants.length === 1 && { ...report, leader };
  });
  await leader.stop('SIGKILL');
  await until('the product has reconnected', async () => {
    const report = await status();
    expect(report).toMatchObject({ quorum: true, grants: [{ id: grants[0]?.id, state: 'active' }] });
    // The request for the status is a client too.
    expect(report.servers.find(({ rank }) => rank === report.inControl)?.clients).toBe(2);
    return report.term > term;
  });
}
