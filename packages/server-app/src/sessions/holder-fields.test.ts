import { ledgerLimits } from '@lic/core/internal';
import { holderFieldsVersion } from '@lic/core/internal/ledger';
import { protocolLimits } from '@lic/protocol/internal';
import { describe, expect, it } from 'vitest';
import { checkout, consume } from './testing/seat-requests.ts';
import { TestTriad } from './testing/test-triad.ts';

const features = [
  { name: 'cad', count: 2 },
  { name: 'pages', count: 10, metered: 'once' as const },
];
const forAnn = { user: 'ann', project: 'apollo', label: 'trace-1' };

it.each([
  ['a relay', { servers: 3 as const }, { to: 'secondary', relay: true }],
  ['hosted seats', { host: {} }, {}],
])('books seats and denies units for the named holder on %s', async (_, options, link) => {
  const triad = await TestTriad.start({ features, ...options });
  const service = await triad.client('web', link);
  expect(service.link.pushed('welcome')).toMatchObject([{ holderFields: true }]);
  const { id } = await service.hold(forAnn);
  await service.ask({ ...consume, ...forAnn, count: 11 });
  expect(await triad.admin({ verb: 'denials' })).toMatchObject({ rows: [{ ...forAnn, via: 'web' }] });
  await triad.failOver();
  expect(triad.ledger.grant(id)).toMatchObject({ ...forAnn, via: 'web' });
});

it('takes the longest label, even if it was cut in the middle of a character', async () => {
  const triad = await TestTriad.start({ features });
  const start = 'x'.repeat(protocolLimits.labelCharsMax - 1);
  const { id } = await (await triad.client('web')).hold({ label: `${start}\uD83D` });
  expect(triad.ledger.grant(id)?.label).toBe(`${start}\uFFFD`);
  expect(ledgerLimits.labelCharsMax).toBe(protocolLimits.labelCharsMax);
});

describe('under an earlier ledger version', () => {
  const earlier = () => ({ min: 1, max: holderFieldsVersion - 1 });

  it.each([
    { ...checkout, user: 'ann' },
    { ...consume, project: 'apollo' },
  ])('refuses a $t that names a user or a project', async (request) => {
    const triad = await TestTriad.start({ features, server: { ledgerVersions: earlier() } });
    const service = await triad.client('web');
    expect(await service.ask(request)).toMatchObject({ t: 'error', code: 'NOT_READY' });
    expect(triad.log.proposals(request.t)).toEqual([]);
  });

  it('drops a label, and announces the upgrade to direct and relayed clients', async () => {
    const ledgerVersions = earlier();
    const triad = await TestTriad.start({ features, servers: 3, server: { ledgerVersions } });
    const clients = [await triad.client('web'), await triad.client('web', { to: 'secondary', relay: true })];
    for (const client of clients) {
      expect(client.link.pushed('welcome')[0]).not.toHaveProperty('holderFields');
      expect(triad.ledger.grant((await client.hold({ label: 'trace-1' })).id)).not.toHaveProperty('label');
      client.keepAlive();
    }
    ledgerVersions.max = holderFieldsVersion;
    await triad.until(() => clients.every(({ link }) => link.pushed('control').at(-1)?.holderFields === true));
  });
});

it("shows in a denial the seats of the request's user, and of no other user of the service", async () => {
  const triad = await TestTriad.start({ features });
  const service = await triad.client('web');
  await service.hold({ user: 'ann' });
  await service.hold({ user: 'bob' });
  const denied = { denial: { holders: [{ user: 'ann' }, { user: expect.not.stringContaining('bob') }] } };
  expect(await service.checkout({ user: 'ann' })).toMatchObject(denied);
  await service.checkout({ user: 'ann', waitMs: 1_000 });
  expect(await service.link.next('denied')).toMatchObject(denied);
});

it("names the request's user in the denial of a limit, although the policy compares another spelling", async () => {
  const policy = { domains: ['EXAMPLE'], features: { cad: { max: [{ user: '*', count: 1 }] } } };
  const triad = await TestTriad.start({ features, policy });
  const service = await triad.client('web');
  await service.hold({ user: 'ann' });
  const denied = { denial: { message: expect.stringContaining('user ann ') } };
  expect(await service.checkout({ user: 'Ann' })).toMatchObject(denied);
  await service.checkout({ user: 'EXAMPLE\\ann', waitMs: 1_000 });
  expect(await service.link.next('denied')).toMatchObject(denied);
});

it("keeps a user's wait for the service's limit through a failover, and shows its names to no stranger", async () => {
  const policy = {
    features: { cad: { include: [{ user: 'ann' }, { user: 'bob' }], max: [{ user: 'web', count: 1 }] } },
  };
  const triad = await TestTriad.start({ features, policy, servers: 3 });
  const service = await triad.client('web');
  const ofBob = await service.hold({ user: 'bob' });
  expect(await service.checkout({ ...forAnn, waitMs: 600_000 })).toMatchObject({ t: 'queued' });
  await triad.failOver();
  await service.resume(await triad.connect());
  await service.checkin(ofBob);
  await triad.until(() => triad.ledger.grantsOf(service.session).length > 0);
  expect(triad.ledger.grantsOf(service.session)).toMatchObject([{ ...forAnn, via: 'web' }]);
  const denial = await (await triad.client('bob')).checkout({ count: 2 });
  expect(denial).toMatchObject({ denial: { code: 'NO_SEATS' } });
  expect(JSON.stringify(denial)).not.toMatch(/"ann"|web|apollo|trace-1/);
});

it('removes one user of a service, which keeps its session and its other seats', async () => {
  const triad = await TestTriad.start({ features });
  const service = await triad.client('web');
  const { id } = await service.hold({ user: 'ann' });
  await service.hold({ user: 'bob' });
  await triad.admin({ verb: 'remove', holder: { user: 'ann' }, reason: 'left the team' });
  await service.ask({ t: 'acknowledge', grants: [id] });
  expect(triad.ledger.grantsOf(service.session)).toMatchObject([{ user: 'bob', state: 'active' }]);
});

it('refuses the key of an HTTP checkout for another project, but not for another label', async () => {
  const triad = await TestTriad.start({ features });
  const caller = await triad.client('ann', { remote: { address: 'https://192.0.2.1:5000' } });
  const ask = (project: string, label: string) => {
    const request = { ...checkout, seq: 1, label, opening: { ...caller.opening, project } };
    return caller.ask(request);
  };
  await ask('apollo', 'trace-1');
  expect(await ask('gemini', 'trace-1')).toMatchObject({ t: 'error', details: { reason: 'KEY_REUSED' } });
  expect(await ask('apollo', 'trace-2')).toMatchObject({ t: 'granted' });
});
