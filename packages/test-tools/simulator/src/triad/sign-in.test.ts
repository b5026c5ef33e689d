import { sha256Hex } from '@lic/core';
import { adminKeyOf } from '@lic/core/internal';
import { signInsVersion } from '@lic/core/internal/ledger';
import { type IdentityProvider, LicError } from '@lic/interfaces';
import { limits } from '@lic/overload';
import type { AdminRequest } from '@lic/protocol';
import { hourMs } from '@lic/runtime/internal/durations';
import type { SignInOptions } from '@lic/server-app';
import { expect, it } from 'vitest';
import { Cluster } from '../cluster/cluster.ts';
import type { ScriptedLink } from '../cluster/scripted-link.ts';
import { adding, answered, restartAlone, roleAt, rolesAt, unauthorized } from './ended-roles.test.fixture.ts';

const lifetimeMs = 60_000;

/** A provider on virtual time. Its tickets are the binding and a person's name, which is also that person's group. */
const provider: IdentityProvider = {
  name: 'login.test',
  startRedirect: () => Promise.reject(new LicError('PROVIDER_UNREACHABLE', 'It is down.')),
  finishRedirect: () => Promise.reject(new LicError('PROVIDER_UNREACHABLE', 'It is down.')),
  startDevice: async (ticket) => ({ url: 'https://login.test', userCode: '1', ticket, intervalMs: 1, expiresInMs: 1 }),
  async pollDevice(binding, ticket) {
    const [bound, name = ''] = ticket.split(' ');
    if (bound !== binding) throw new LicError('SIGN_IN_REFUSED', 'It has another binding.');
    return { id: sha256Hex(ticket), subject: name, claims: { groups: [name] }, expiresAtMs: Number.MAX_SAFE_INTEGER };
  },
};
const roles = { operator: ['otto'], helpdesk: ['hanna'] };
const signIn: SignInOptions = {
  provider,
  nameClaim: 'name',
  rolesClaim: 'groups',
  roles,
  lifetimeMs,
  loginRedirect: '',
};

const ask = (link: ScriptedLink, request: AdminRequest) => link.ask({ t: 'admin', id: link.nextId(), request });
const failed = (reason: string) => ({ t: 'error', details: { reason } });

/** Starts a sign-in, and returns the request that finishes it. */
async function start(link: ScriptedLink, name: string, secret = name) {
  const { publicKey: key } = await adminKeyOf(secret);
  const answer = await ask(link, { verb: 'signInStart', key });
  const { ticket } = (answer.t === 'adminAnswer' ? answer.result['device'] : {}) as { ticket?: string };
  return { verb: 'signInFinish', key, flow: { ticket: `${ticket} ${name}` } } as const;
}

it('a sign-in at a standby works immediately, survives a failover, and ends automatically', {
  tags: 'slow',
}, async () => {
  const cluster = await Cluster.start({ signIn });
  await cluster.run(500);
  const [leader, standby] = [await cluster.leader(), cluster.server(3)];
  const link = await cluster.link(standby);
  expect(await ask(link, await start(link, 'otto'))).toMatchObject({ result: { name: 'otto', role: 'operator' } });
  expect(await link.admin('otto', { verb: 'me' })).toMatchObject({ result: { role: 'operator' } });
  leader.kill();
  await cluster.run(5_000);
  expect(await link.admin('otto', { verb: 'admins' })).toMatchObject({ result: { signIns: [{ name: 'otto' }] } });
  await cluster.run(lifetimeMs);
  expect(await roleAt(cluster, standby, 'otto')).toBeNull();
});

it('a token works once, for one key, at one triad', { tags: 'slow' }, async () => {
  const [cluster, other] = [await Cluster.start({ signIn }), await Cluster.start({ signIn, seed: 2, servers: 1 })];
  const link = await cluster.link(await cluster.leader());
  const finish = await start(link, 'otto');
  const { publicKey: key } = await adminKeyOf('another secret');
  expect(await ask(link, { ...finish, key })).toMatchObject(failed('SIGN_IN_REFUSED'));
  expect(await ask(await other.link(await other.leader()), finish)).toMatchObject(failed('SIGN_IN_REFUSED'));
  expect(await ask(link, finish)).toMatchObject(answered);
  expect(await link.admin('otto', { verb: 'signOut' })).toMatchObject(answered);
  expect(await ask(await cluster.link(cluster.server(2)), finish)).toMatchObject(failed('TOKEN_USED'));
  expect(await ask(link, await start(link, 'nils'))).toMatchObject(failed('NO_ROLE'));
});

it('a server without a quorum refuses the sign-ins that ended after its snapshot, and starts none', {
  tags: 'slow',
}, async () => {
  const cluster = await Cluster.start({ signIn: { ...signIn, lifetimeMs: hourMs }, raft: { snapshotEntries: 20 } });
  const leader = await cluster.leader();
  const link = await cluster.link(leader);
  for (const secret of ['kept', 'left']) await ask(link, await start(link, 'otto', secret));
  await ask(link, await start(link, 'hanna'));
  for (let n = 0; n < 8; n++) await link.admin('kept', { verb: 'undrain', server: '3' });
  await cluster.run(1_000);
  await link.admin('left', { verb: 'signOut' });
  expect(await link.admin(leader.adminToken, { verb: 'adminSignOut', name: 'hanna' })).toMatchObject(answered);
  await restartAlone(cluster, leader);
  expect(await rolesAt(cluster, leader, ['kept', 'left', 'hanna'])).toEqual({
    kept: 'operator',
    left: null,
    hanna: null,
  });
  const request = { verb: 'signInStart', key: (await adminKeyOf('new')).publicKey } as const;
  expect(await ask(await cluster.link(leader), request)).toMatchObject({ code: 'NO_QUORUM' });
});

it('the help desk acts through a standby, and removing an administrator ends the sign-ins with that name', {
  tags: 'slow',
}, async () => {
  const cluster = await Cluster.start({ signIn });
  const leader = await cluster.leader();
  await cluster.run(500);
  const [link, standby] = [await cluster.link(leader), await cluster.link(cluster.server(3))];
  await ask(standby, await start(standby, 'hanna'));
  const revoking = await standby.admin('hanna', { verb: 'revoke', grants: ['g99'], reason: 'test' });
  expect(revoking).toMatchObject(failed('UNKNOWN_GRANT'));
  await cluster.run(500);
  const usage = await link.admin(leader.adminToken, { verb: 'usage' });
  expect(JSON.stringify(usage).replaceAll('\\', '')).toContain('"by":"hanna","verb":"refused"');
  expect(await standby.admin('hanna', { verb: 'drain', server: '3' })).toMatchObject(unauthorized);
  // The schema of older commands has no such role.
  expect(await standby.admin('hanna', { verb: 'me' })).toMatchObject({ result: { role: null, laterRole: 'helpdesk' } });

  const remove = () => link.admin(leader.adminToken, { verb: 'adminRemove', name: 'hanna' });
  expect(await remove()).toMatchObject({ message: expect.stringContaining('lic admin sign-out hanna') });
  await link.admin(leader.adminToken, await adding('hanna', 'viewer', { secret: 'own secret' }));
  expect(await remove()).toMatchObject(answered);
  expect(await link.admin('hanna', { verb: 'names' })).toMatchObject(unauthorized);
});

it("limits the sign-ins of an address, but not another address's", async () => {
  const cluster = await Cluster.start({ signIn, servers: 1 });
  const leader = await cluster.leader();
  const link = await cluster.link(leader);
  const request = { verb: 'signInStart', key: (await adminKeyOf('new')).publicKey } as const;
  let served = 0;
  while (served < 2 * limits.signIns.address.burst && (await ask(link, request)).t === 'adminAnswer') served++;
  expect(served).toBeGreaterThanOrEqual(limits.signIns.address.burst);
  expect(await ask(link, request)).toMatchObject({ code: 'BUSY' });
  expect(await ask(await cluster.link(leader), request)).toMatchObject(answered);
});

it('sign-ins and the role helpdesk wait until all servers know them', { tags: 'slow' }, async () => {
  const cluster = await Cluster.make({ signIn });
  cluster.server(3).ledgerVersions = { min: 1, max: signInsVersion - 1 };
  const leader = await cluster.startAll();
  const link = await cluster.link(leader);
  const request = { verb: 'signInStart', key: (await adminKeyOf('new')).publicKey } as const;
  const tooEarly = { ...failed('LEDGER_VERSION'), message: expect.stringContaining('Update all servers') };
  expect(await ask(link, request)).toMatchObject(tooEarly);
  expect(await link.admin(leader.adminToken, await adding('hal', 'helpdesk'))).toMatchObject(tooEarly);
});
