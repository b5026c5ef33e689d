// The advice that names a server's own files, with real `lic serve` processes.
import { copyFile, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { sh } from '@lic/support/shell';
import { startSlapd, whyNoSlapd } from '@lic/support/slapd';
import { TriadUnderTest } from '@lic/support/triad-under-test';
import { until } from '@lic/support/waiting';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { parse } from 'yaml';
import { startWebhook } from '../../src/testing/alert-receivers.ts';
import { lic } from '../../src/testing/printed.ts';
import { follow, type Terminal } from './follow.ts';

const compare = { name: 'compare', version: '1.0', count: 1 };
let triad: TriadUnderTest;

/** `lic serve` talks to no server, so it has no `--dir`. */
const terminal: Terminal = {
  lic: (...args) => lic(...args, ...(args[0] === 'serve' ? [] : ['--dir', triad.triadPath])),
  until,
};

beforeAll(async () => {
  triad = await TriadUnderTest.startServers({ features: [compare], settings: { failback: 'sticky', profile: 'wan' } });
});
afterAll(() => triad[Symbol.asyncDispose]());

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
  const issue = (days: number) =>
    sh(
      `openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days ${days} -keyout key.pem -out cert.pem -subj /CN=lic`,
      triad.directory,
    );
  await issue(10);
  await reconfigure(2, { tls: { cert: join(triad.directory, 'cert.pem'), key: join(triad.directory, 'key.pem') } });
  await follow(terminal, 'CERTIFICATE_ENDING', { 'lic serve --reread': { before: () => issue(365) } });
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
