// The advice that names a server's own files, with real `lic serve` processes.
import { copyFile, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { lic } from '@lic/command/src/testing/lic.ts';
import { startWebhook } from '@lic/server/src/testing/alert-receivers.ts';
import { slowProfile } from '@lic/support/patient-profile';
import { sh } from '@lic/support/shell';
import { startSlapd, whyNoSlapd } from '@lic/support/slapd';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { TriadUnderTest } from '@lic/support/triad-under-test';
import { until } from '@lic/support/waiting';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { parse } from 'yaml';
import { follow, type Step, type Terminal } from './follow.ts';

const compare = { name: 'compare', version: '1.0', count: 1 };
let triad: TriadUnderTest;

/** `lic serve` talks to no server, so it has no `--dir`. */
const terminal: Terminal = {
  lic: (...args) => lic(...args, ...(args[0] === 'serve' ? [] : ['--dir', triad.triadPath])),
  until,
};

const directory = await TemporaryDirectory.make();

/** Writes a self-signed certificate for loopback, and returns the paths of its files. */
async function issue(name: string, days: number): Promise<{ cert: string; key: string }> {
  await sh(
    `openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days ${days} -subj /CN=${name} \\
       -addext subjectAltName=IP:127.0.0.1 -keyout ${name}.key -out ${name}.pem`,
    directory.path,
  );
  return { cert: directory.at(`${name}.pem`), key: directory.at(`${name}.key`) };
}

const trusted = { ...(await issue('trusted', 365)), ca: directory.at('trusted.pem') };

beforeAll(async () => {
  const settings = { failback: 'sticky', profile: slowProfile, tls: trusted };
  triad = await TriadUnderTest.startServers({ features: [compare], scheme: 'tls', settings });
});
afterAll(async () => {
  await triad[Symbol.asyncDispose]();
  await directory[Symbol.asyncDispose]();
});

/** Changes the configuration of a server, which does not read it yet. Returns its path. */
async function configure(rank: number, changes: object): Promise<string> {
  const path = triad.servers[rank - 1]?.config ?? '';
  await writeFile(path, JSON.stringify({ ...parse(await readFile(path, 'utf8')), ...changes }));
  return path;
}

async function reconfigure(rank: number, changes: object): Promise<void> {
  expect(await lic('serve', '--reread', '-c', await configure(rank, changes))).toMatchObject({ code: 0 });
}

it('a certificate that expires is replaced', async () => {
  await reconfigure(2, { tls: await issue('own', 10) });
  await follow(terminal, 'CERTIFICATE_ENDING', { 'lic serve --reread': { before: () => issue('own', 365) } });
  await reconfigure(2, { tls: trusted });
});

it('a certificate that the other servers refuse is replaced', async () => {
  const foreign = await issue('foreign', 365);
  const restartWith = async (tls: object): Promise<Step> => {
    await triad.stopServer(3);
    const CONFIG = await configure(3, { tls });
    triad.startServer(3);
    await until(
      'the server to answer',
      async () => (await lic('serve', '--reread', '-c', CONFIG)).code === 0 || undefined,
    );
    return { before: () => configure(3, { tls: trusted }), values: { CONFIG } };
  };
  // While it trusts the others, it has links that it has opened itself.
  await follow(terminal, 'CERTIFICATE_REFUSED', {
    'lic serve --reread -c CONFIG': await restartWith({ ...foreign, ca: trusted.ca }),
  });
  await follow(terminal, 'SERVER_LOST', {
    'lic serve --reread -c CONFIG': await restartWith({ ...foreign, ca: foreign.cert }),
  });
});

it('a wrong address for alerts is shown, and corrected', async () => {
  using wrong = await startWebhook();
  using right = await startWebhook();
  wrong.statuses.push(...Array.from({ length: 100 }, () => 404));
  const leader = await triad.healthyLeader();
  const alertsTo = ({ url }: { url: string }) => ({ alerts: { webhooks: [{ url }], after: '1s', diskFreeMiB: 1e9 } });
  await reconfigure(leader, alertsTo(wrong));
  await follow(terminal, 'ALERTS_FAILING', {
    'lic alerts test': { exitCode: 1, shows: '404' },
    'lic serve --reread': { before: () => configure(leader, alertsTo(right)) },
  });
  await until('the alert has arrived', async () => right.posts.find(({ alert }) => alert.code === 'DISK_LOW'));
  await reconfigure(leader, { alerts: undefined });
});

it('a directory is added to the server that lacks it', async ({ skip }) => {
  skip(whyNoSlapd !== undefined, whyNoSlapd);
  await using slapd = await startSlapd({ groups: { design: ['ann'] } });
  const lacking = ((await triad.healthyLeader()) % 3) + 1;
  const settings = { directory: slapd.config };
  for (const rank of [1, 2, 3]) if (rank !== lacking) await reconfigure(rank, settings);
  const policy = join(triad.directory, 'policy.yaml');
  await writeFile(policy, `policy: 1\ngroups:\n  design: { directory: "cn=design,${slapd.config.base}" }\n`);
  expect(await terminal.lic('policy', 'apply', policy)).toMatchObject({ code: 0 });
  await follow(terminal, 'DIRECTORY_FAILING', { 'lic serve --reread': { before: () => configure(lacking, settings) } });
});

it("a newer license in a server's file is loaded", async () => {
  const { vendor, licensee, servers } = JSON.parse(await readFile(join(triad.triadPath, 'license.json'), 'utf8'));
  const [terms, signed] = [join(triad.directory, 'more.json'), join(triad.directory, 'more.lic')];
  await writeFile(terms, JSON.stringify({ vendor, licensee, servers, features: [{ ...compare, name: 'merge' }] }));
  const key = join(triad.triadPath, 'vendor', 'vendor.key');
  expect(await lic('sign', terms, '-k', key, '-o', signed)).toMatchObject({ code: 0 });
  await copyFile(signed, join(triad.triadPath, 'secondary-2', 'license.json'));
  await follow(terminal, 'LICENSE_NOT_LOADED', { 'lic license add': { shows: 'added' } });
  expect((await triad.status()).pools).toMatchObject([{ feature: 'compare' }, { feature: 'merge' }]);
});
