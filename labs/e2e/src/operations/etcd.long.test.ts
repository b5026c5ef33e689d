import { spawnSync } from '@lic/support/children';
import { asDaemon } from '@lic/support/daemon';
import { freeBasePort } from '@lic/support/free-ports';
import { RunningProcess } from '@lic/support/lic-process';
import { sh as shIn } from '@lic/support/shell';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { serverNames } from '@lic/support/triad-under-test';
import { until } from '@lic/support/waiting';
import { expect, it } from 'vitest';
import { repository } from '../installed/artifacts.ts';
import { adminShell } from './admin-shell.ts';
import { named } from './page.ts';

it('leads to servers on etcd, and through its restore', { timeout: 300_000 }, async ({ skip }) => {
  skip(spawnSync('which', ['etcd', 'etcdctl', 'curl']).status !== 0, 'needs etcd-server, etcd-client and curl');
  await using directory = await TemporaryDirectory.make();
  const [etcdPort, basePort] = [await freeBasePort(), await freeBasePort()];
  const [host, peer] = [`127.0.0.1:${etcdPort}`, `http://127.0.0.1:${etcdPort + 1}`];
  const member = ['--name=one', `--initial-cluster=one=${peer}`, `--initial-advertise-peer-urls=${peer}`];
  const urls = [
    `--listen-client-urls=http://${host}`,
    `--advertise-client-urls=http://${host}`,
    `--listen-peer-urls=${peer}`,
  ];
  const startEtcd = (data: string) =>
    new RunningProcess(...asDaemon(['etcd', ...member, ...urls, `--data-dir=${directory.at(data)}`]));
  const inFolder = (line: string) => shIn(`export ETCDCTL_API=3 ETCDCTL_ENDPOINTS=${host}; ${line}`, directory.path);
  const sh = adminShell(directory.at('triad'));
  const says = (pattern: RegExp) =>
    until(String(pattern), async () => pattern.exec(await sh('lic status || true')) ?? undefined);

  await using etcd = startEtcd('first');
  const probe = named("curl -d '{}' http://etcd1:2379/v3/maintenance/status", { 'etcd1:2379': host });
  await until('the gateway answers', async () => JSON.parse(await inFolder(probe)).leader);
  const start = named("npx --no lic triad --set 'consensus={kind: etcd, endpoints: [http://127.0.0.1:2379]}'", {
    '127.0.0.1:2379': host,
  });
  // A signal to npx would not reach the servers, so the shell passes it to its whole group.
  const script = `trap 'trap "" TERM; kill 0; wait' TERM; cd '${repository}'
    ${start} --dir '${directory.at('triad')}' --base-port ${basePort} --set lease=10s & wait`;
  const triad = new RunningProcess('setsid', 'bash', '-c', script);
  await using _stopped = { [Symbol.asyncDispose]: async () => void (await triad.stop('SIGTERM')) };
  await says(/^In sync/);
  await inFolder(named('etcdctl snapshot save FILE', { FILE: 'backup.db' }));
  await until('a seat', () => sh('lic run --feature compare -- true'));

  await etcd.stop('SIGKILL');
  await inFolder(`etcdctl snapshot restore backup.db --data-dir=restored ${member.join(' ')}`);
  await using restored = startEtcd('restored');
  await says(/(fenced.*){3}lic\s+recover/s);
  const [kept, ...others] = serverNames;
  await sh(named('lic recover SERVER --yes', { SERVER: kept }));
  for (const other of others) await until(`${other} is repaired`, () => sh(`${named('lic repair')} ${other}`));
  await says(/^In sync/);
  expect(await until('a seat after the hold', () => sh('lic run --feature compare -- echo seated'))).toBe('seated\n');

  // A repair forgets the server's state as a restart does, so only the other servers know of the second loss.
  await restored.stop('SIGKILL');
  await says(/Make sure that the service that stores the shared log is running/);
  await inFolder(`etcdctl snapshot restore backup.db --data-dir=again ${member.join(' ')}`);
  await using _again = startEtcd('again');
  await says(/^No quorum(?!.*isolated).*fenced/s);
  await sh(`lic repair ${kept}`);
  await says(/Checkouts are not open yet/);
});
