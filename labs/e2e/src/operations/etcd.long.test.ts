import { spawnSync } from '@lic/support/children';
import { freeBasePort } from '@lic/support/free-ports';
import { RunningProcess } from '@lic/support/lic-process';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { serverNames } from '@lic/support/triad-under-test';
import { until } from '@lic/support/waiting';
import { describe, expect, it } from 'vitest';
import { repository } from '../installed/artifacts.ts';
import { adminShell } from './admin-shell.ts';
import { EtcdMembers } from './etcd-members.ts';
import { named } from './page.ts';

const has = (...programs: readonly string[]): boolean => spawnSync('which', programs).status === 0;
const missing = has('etcd', 'etcdctl', 'curl') ? '' : ' (needs etcd-server, etcd-client and curl)';

const save = named('etcdctl snapshot save FILE', { FILE: 'backup.db' });
const restore = has('etcdutl')
  ? named('etcdutl snapshot restore FILE --bump-revision=1000000000 --mark-compacted', { FILE: 'backup.db' })
  : named('etcdctl snapshot restore FILE', { FILE: 'backup.db' });

/** Starts a triad with the page's command. */
async function startTriad({ endpoints }: EtcdMembers) {
  const directory = await TemporaryDirectory.make();
  const start = named("npx --no lic triad --set 'consensus={kind: etcd, endpoints: [http://127.0.0.1:2379]}'", {
    'http://127.0.0.1:2379': endpoints.join(', '),
  });
  // A signal to npx would not reach the servers, so the shell passes it to its whole group.
  const script = `trap 'trap "" TERM; kill 0; wait' TERM; cd '${repository}'
    ${start} --dir '${directory.at('triad')}' --base-port ${await freeBasePort()} --set lease=10s & wait`;
  const triad = new RunningProcess('setsid', 'bash', '-c', script);
  const sh = adminShell(directory.at('triad'));
  let status = '';
  const matchStatus = async (pattern: RegExp) => {
    status = await sh('lic status || true');
    return pattern.exec(status) ?? undefined;
  };
  return {
    sh,
    says: (pattern: RegExp) => until(String(pattern), () => matchStatus(pattern), { seen: () => status.split('\n') }),
    seat: () => until('a seat', () => sh('lic run --feature compare -- echo seated')),
    async [Symbol.asyncDispose]() {
      await triad.stop('SIGTERM');
      await directory[Symbol.asyncDispose]();
    },
  };
}

describe.skipIf(missing)(`the page about etcd${missing}`, { timeout: 300_000 }, () => {
  it('leads to servers on etcd, and through its restore', async () => {
    await using etcd = await EtcdMembers.start();
    const probe = named("curl -d '{}' http://etcd1:2379/v3/maintenance/status", {
      'http://etcd1:2379': etcd.endpoints.join(),
    });
    await until('the gateway answers', async () => JSON.parse(await etcd.sh(probe)).leader);
    await using triad = await startTriad(etcd);
    const { sh, says, seat } = triad;
    await says(/^In sync/);
    await etcd.sh(save);
    await seat();

    await etcd.restore(restore);
    await says(/(fenced.*){3}lic\s+recover/s);
    const [kept, ...others] = serverNames;
    await sh(named('lic recover SERVER --yes', { SERVER: kept }));
    for (const other of others) await until(`${other} is repaired`, () => sh(`${named('lic repair')} ${other}`));
    await says(/^In sync/);
    expect(await seat()).toBe('seated\n');

    // A repair forgets the server's state as a restart does, so only the other servers know of the second loss.
    await etcd.kill();
    await says(/Make sure that the service that stores the shared log is running/);
    await etcd.restore(restore);
    await says(/^No quorum(?!.*isolated).*fenced/s);
    await sh(`lic repair ${kept}`);
    await says(/Checkouts are not open yet/);
  });

  // The status said that the servers would resume automatically, and `lic recover` was rejected.
  it('leads through the restore of a cluster that has grown, as does the status', async () => {
    await using etcd = await EtcdMembers.start();
    await etcd.grow(named('etcdctl member add'));
    await etcd.grow(named('etcdctl member add'));
    await using triad = await startTriad(etcd);
    const { sh, says, seat } = triad;
    await says(/^In sync/);
    await etcd.sh(save);
    await seat();

    await etcd.restore(restore);
    const { input: isolated } = await says(/(belongs\s+to\s+a\s+different\s+cluster.*){3}/s);
    expect(isolated).not.toMatch(/automatically/);
    const [, kept = ''] = await says(/`lic\s+recover\s+(\w+)`/);
    expect(await sh(`lic recover ${kept} 2>&1 || true`)).toContain("can't be estimated");
    await sh(named('lic recover SERVER --yes', { SERVER: kept }));
    await says(/Checkouts are not open yet/);
    for (const other of serverNames.filter((name) => name !== kept)) {
      await says(new RegExp(`\`lic\\s+repair\\s+${other}\``));
      await sh(`${named('lic repair')} ${other}`);
    }
    await says(/^In sync/);
    expect(await seat()).toBe('seated\n');
  });
});
