// Commands that docs/run names in sentences and tables, each in the situation that the page names it for.
import { cp, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { licCommand, RunningProcess } from '@lic/support/lic-process';
import { missingForNetworkLab, NetworkLab } from '@lic/support/network-lab';
import { outputOf } from '@lic/support/shell';
import { serverNames, TriadUnderTest } from '@lic/support/triad-under-test';
import { until } from '@lic/support/waiting';
import { expect, it } from 'vitest';
import { adminShell } from './admin-shell.ts';
import { named } from './page.ts';

const timeout = 300_000;
const features = [{ name: 'compare', version: '1.0', count: 1, borrow: { longestSeconds: 86_400, countMax: 1 } }];
const settings = { failback: 'sticky', lease: '10s' };

it('shows holders, denials and peaks', { timeout }, async () => {
  await using triad = await TriadUnderTest.startServers({ features, settings });
  const sh = adminShell(triad.triadPath);
  await sh('lic borrow compare --for 1h');
  await expect(sh('lic checkout compare')).rejects.toThrow('NO_SEATS');

  const { servers, noticeDetails } = JSON.parse(await sh(named('lic status --json')));
  expect([servers, noticeDetails]).toMatchObject([serverNames.map(() => ({ member: 'voter' })), []]);
  expect(await sh(`${named('lic lmstat')} -f compare`)).toContain('Total of 1 license in use');
  expect(await sh(named('lic explain CODE', { CODE: 'NO_SEATS' }))).toContain('Wait in the queue');
  expect(await sh(named('lic report'))).toMatch(/compare +NO_SEATS +1/);
  expect(await sh(named('lic report --per day'))).toMatch(/\d{4}-\d\d-\d\d +1 /);
  const plainLic = { lic: `'${licCommand.join("' '")}'` };
  const verified = await sh(`${named('lic report verify', plainLic)} --dir '${triad.triadPath}'`);
  expect(verified).toContain('The usage record is valid');
  const backup = join(triad.directory, 'triad.backup');
  await sh(`lic backup '${backup}'`);
  expect(await sh(`${named('lic restore --check', plainLic)} '${backup}'`)).toContain('is complete and intact');
  expect(await sh(`${named('lic serve --reread', plainLic)} -c '${triad.servers[0]?.config}'`)).toContain('reloaded');

  const limits = await readFile(`/proc/${triad.pidOf(1)}/limits`, 'utf8');
  expect(/^Max open files +(\d+)/m.exec(limits)?.[1]).toBe((await sh(named('ulimit -Hn'))).trim());
});

it('backs up stopped servers', { timeout }, async () => {
  await using triad = await TriadUnderTest.startServers({ features, settings });
  const sh = adminShell(triad.triadPath);
  await sh('lic borrow compare --for 1h');
  await Promise.all([1, 2, 3].map((rank) => triad.stopServer(rank)));
  const [lic, file] = [`'${licCommand.join("' '")}'`, `'${join(triad.directory, 'move.gz')}'`];
  for (const { config } of triad.servers)
    await sh(named('lic backup FILE --stopped -c CONFIG', { lic, FILE: file, CONFIG: `'${config}'` }));
  expect(await sh(`${lic} restore --check ${file}`)).toContain('1 borrowed');
});

it('closes a gap as its notice advises', { timeout }, async () => {
  const compare = { name: 'compare', version: '1.0', count: 1 };
  await using triad = await TriadUnderTest.startServers({
    features: [{ ...compare, startsAt: '2999-01-01' }],
    settings,
  });
  const sh = adminShell(triad.triadPath);
  const { noticeDetails } = await triad.status();
  const advice = expect.stringContaining('`lic license add FILE`');
  expect(noticeDetails).toMatchObject([{ code: 'FEATURE_GAP', severity: 'critical', advice }]);
  await sh(`${named('lic acknowledge')} FEATURE_GAP`);
  await triad.until('it is acknowledged', (report) => report.noticeDetails?.[0]?.acknowledged !== undefined);

  const { vendor, licensee, servers } = JSON.parse(await readFile(join(triad.triadPath, 'license.json'), 'utf8'));
  const [terms, file] = [join(triad.directory, 'gap.json'), join(triad.directory, 'gap.lic')];
  await writeFile(
    terms,
    JSON.stringify({ vendor, licensee, servers, features: [{ ...compare, expiresAt: '2998-12-31' }] }),
  );
  const lic = `'${licCommand.join("' '")}'`;
  await sh(`${lic} sign '${terms}' -k '${triad.triadPath}/vendor/vendor.key' -o '${file}'`);
  await sh(`${named('lic license add', { lic })} '${file}' --dir '${triad.triadPath}'`);
  await triad.until('the notice has ended', (report) => report.noticeDetails?.length === 0);
  await sh('lic run --feature compare -- true');
});

it('repairs an older copy of a directory, and counts a borrow again after a recovery', { timeout }, async () => {
  await using triad = await TriadUnderTest.startServers({ features, settings });
  const sh = adminShell(triad.triadPath);
  const inControl = await triad.healthyLeader();
  const [last = '', ...others] = [...serverNames.slice(inControl), ...serverNames.slice(0, inControl)];
  const [data, copy] = [triad.dataOf(last), join(triad.directory, 'copy')];
  const restart = async (meanwhile: () => Promise<unknown>) => {
    await triad.stopServer(last);
    await meanwhile();
    triad.startServer(last);
  };
  await restart(() => cp(data, copy, { recursive: true }));
  await triad.healthyLeader();
  await sh('lic run --feature compare -- true');
  await triad.agreed();
  await restart(() => rm(data, { recursive: true }).then(() => cp(copy, data, { recursive: true })));
  await triad.until('it is noticed', ({ servers }) => servers.some(({ trouble }) => trouble?.includes('older')));
  await sh(named('lic repair SERVER', { SERVER: last }));
  await triad.healthyLeader();
  await triad.agreed();

  await restart(async () => {
    await sh('lic borrow compare --for 1h');
    await Promise.all(others.map((name) => triad.stopServer(name, 'SIGKILL')));
  });
  await until('a recovery', () => sh(`lic recover ${last} --yes`));
  await triad.until('the borrow is unknown', ({ quorum, pools }) => quorum && pools[0]?.inUse === 0);
  await sh(named('lic borrow FEATURE --present', { FEATURE: 'compare' }));
  expect((await triad.status()).grants).toMatchObject([{ state: 'borrowed' }]);
});

it('keeps one of two processes with one identity', { timeout }, async ({ skip }) => {
  const missing = missingForNetworkLab();
  skip(missing !== '', missing);
  using lab = new NetworkLab([...serverNames, 'clone']);
  await using triad = await TriadUnderTest.startServers({ features, settings: { ...settings, profile: 'lan' }, lab });
  const [first, second, third] = serverNames;
  const [original, copy] = [join(triad.triadPath, third), join(triad.triadPath, 'clone')];
  await triad.stopServer(third);
  await cp(original, copy, { recursive: true });
  const config = JSON.parse(await readFile(join(copy, 'config.yaml'), 'utf8'));
  const listen = [`tcp://${lab.host('clone').address}:${triad.basePort}`];
  await writeFile(join(copy, 'config.yaml'), JSON.stringify({ ...config, data: join(copy, 'data'), listen }));
  lab.partition([third], [second]);
  lab.partition(['clone'], [first]);
  triad.startServer(third);
  const [enter = '', ...args] = lab.host('clone').enter;
  await using clone = new RunningProcess(enter, ...args, ...licCommand, 'serve', '-c', join(copy, 'config.yaml'));
  await clone.line('Neither votes');
  await until('both are told', async () => triad.logOf(third).find((line) => line.includes('Neither votes')));

  const token = join(original, 'data/admin.token');
  const here = `--servers ${triad.addresses('tcp', third)} --token-file '${token}' --vendor-key ${triad.vendorKey}`;
  const line = `${named('lic recover --keep', { lic: `'${licCommand.join("' '")}'` })} ${here}`;
  await outputOf([...lab.host(third).enter, 'sh', '-c', line]);
  lab.heal();
  await triad.healthyLeader();
  await clone.stop('SIGTERM');
  await adminShell(triad.triadPath, lab.host(third).enter)('lic run --feature compare -- true');
});
