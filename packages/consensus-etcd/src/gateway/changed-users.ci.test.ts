import { generateKeyPairSync } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { silentLogger } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { until } from '@lic/support/waiting';
import { afterAll, beforeAll, it } from 'vitest';
import { startLocalCluster } from '../local-cluster/local-cluster.ts';
import { settingsOf } from '../options.ts';
import { change, root, turnOnAuthentication, user } from '../testing/authentication.ts';
import { describeEtcd } from '../testing/describe-etcd.ts';
import { TestServers } from '../testing/test-servers.ts';
import { Gateway } from './gateway.ts';

describeEtcd('etcd whose users change while servers run', () => {
  let directory: string;
  const file = (name: string) => join(directory, name);
  beforeAll(() => {
    directory = mkdtempSync(join(tmpdir(), 'lic-etcd-jwt-'));
    const { publicKey, privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
    writeFileSync(file('public.pem'), publicKey.export({ type: 'spki', format: 'pem' }));
    writeFileSync(file('private.pem'), privateKey.export({ type: 'pkcs1', format: 'pem' }));
  });
  afterAll(() => rmSync(directory, { recursive: true }));

  /** Servers with a password on a cluster that does not ask for one yet. */
  const start = async (tokens: string) => {
    const jwt = `jwt,pub-key=${file('public.pem')},priv-key=${file('private.pem')},sign-method=RS256`;
    // Persists each write immediately, so that a killed member does not replay it and forgets its simple tokens.
    const args = ['--auth-token', tokens === 'jwt' ? jwt : tokens, '--backend-batch-limit', '1'];
    const cluster = await startLocalCluster({ runtime, members: 1, args });
    const { endpoints } = cluster;
    const triad = await new TestServers({ endpoints, namespace: 'ours', user }).start('a', 'b');
    const asking = (who: typeof user | undefined) =>
      new Gateway(
        settingsOf({ endpoints, limits: { attemptMs: 2_000 }, ...(who && { user: who }) }),
        runtime,
        silentLogger,
      );
    const [anybody, admin] = [asking(undefined), asking(root)];
    return {
      member: cluster.members[0]!,
      triad,
      anybody,
      admin,
      async [Symbol.asyncDispose]() {
        for (const gateway of [anybody, admin]) gateway.close();
        await triad[Symbol.asyncDispose]();
        await cluster.stop();
      },
    };
  };

  it.each(['simple', 'jwt'])('with %s tokens: they fetch new ones, and continue', async (tokens) => {
    await using place = await start(tokens);
    const { member, triad, anybody, admin } = place;
    await triad.propose('no password');
    await turnOnAuthentication(anybody);
    await triad.propose('authentication is on');
    await change(admin, 'role/add', { name: 'another' });
    await triad.propose('a role is new');
    await triad.agreeOn('a role is new');
    await member.kill();
    member.start();
    await triad.propose('etcd was away');
    await triad.agreeOn('etcd was away');
  });

  it("by revoking a permission: status shows etcd's error until it is restored", async () => {
    await using place = await start('jwt');
    const { triad, anybody, admin } = place;
    await turnOnAuthentication(anybody);
    await triad.propose('allowed');
    const leader = await triad.decided();
    await change(admin, 'user/revoke', { name: user.name, role: 'lic' });
    await leader.consensus.propose(Buffer.from('refused')).catch(() => {});
    const seen = () => triad.all.map(({ consensus }) => consensus.status());
    const isTold = () =>
      seen().every(({ state, trouble }) => state === 'isolated' && trouble?.includes('permission denied'));
    await until('all say what etcd refuses', isTold, { seen });
    await until('with a cause', () => seen().every(({ troubleCause }) => troubleCause?.code === 'SHARED_LOG_REFUSED'));
    await change(admin, 'user/grant', { user: user.name, role: 'lic' });
    await triad.propose('allowed again');
    await until('nobody is refused', () => seen().every(({ trouble }) => trouble === null), { seen });
    await triad.agreeOn('allowed again');
  });
});
