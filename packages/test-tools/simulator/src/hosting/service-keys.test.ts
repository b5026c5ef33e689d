import { type Client, connectTo, createClient } from '@lic/client';
import { ledgerLimits, personalPublicKeyOf } from '@lic/core/internal';
import { holderFieldsVersion, manyKeysVersion } from '@lic/core/internal/ledger';
import type { AdminRequest } from '@lic/protocol';
import { personalAccessIdOf } from '@lic/vendor/internal/hosting';
import { expect, it, onTestFinished } from 'vitest';
import { onPair, type Pair } from './cluster.test.fixture.ts';
import { accessOf, adminSecret, feature, vendorKey } from './office.ts';

const vendorUpgrades = /once the vendor has upgraded all hosting processes\.$/;

/** The customer's administrator, who hands each new key to a real client. */
function administratorOf({ cluster, customer: { label, access } }: Pair) {
  cluster.office.administered.add(label);
  const transports = [cluster.balancers.transport(label)];
  const options = { runtime: cluster.world.runtime('customer'), vendorKey, transports };
  let secrets = 0;

  async function send(request: AdminRequest): Promise<unknown> {
    await using connection = await connectTo('mem://east:1', { ...options, access });
    return (await connection.admin(request, adminSecret)).result;
  }

  async function issue(name: string, terms: { isService?: boolean; replace?: boolean } = {}): Promise<Client> {
    const key = await personalPublicKeyOf(String(++secrets));
    await send({ verb: 'userAdd', users: [{ name, key }], ...terms });
    return createClient({
      ...options,
      servers: ['mem://east:1'],
      access: accessOf(personalAccessIdOf(label, key)),
      identity: { user: 'root', host: 'pod' },
      booking: false,
    });
  }
  return { send, issue };
}

it("lets only a service's key name users, also when keys are required and after a takeover", { tags: 'slow' }, () =>
  onPair(async (pair) => {
    const { send, issue } = administratorOf(pair);
    await using service = await issue('web', { isService: true });
    await using person = await issue('eve');
    await send({ verb: 'userRequire', isRequired: true });
    await expect(person.checkout(feature, { user: 'ann' })).rejects.toMatchObject({ code: 'KEY_OTHER_USER' });

    pair.first.kill();
    await pair.cluster.pass(15_000);
    await using _grant = await service.checkout(feature, { user: 'ann', label: 'trace-1' });
    expect(await send({ verb: 'grants', q: 'trace-1' })).toMatchObject({ rows: [{ user: 'ann', via: 'web' }] });
    expect(await send({ verb: 'userKeys', names: ['web'] })).toMatchObject({
      users: [{ isJob: true, isService: true, seats: 1 }],
    });
  }),
);

it('forecasts checkouts with the key that their account has, and previews its removal', { tags: 'slow' }, () =>
  onPair(async (pair) => {
    const { send, issue } = administratorOf(pair);
    await using service = await issue('web', { isService: true });
    await issue('eve');
    const explain = (user: string, via?: string) =>
      send({ verb: 'explain', feature, count: 1, host: 'pod', user, ...(via && { via }) });
    await send({ verb: 'userRequire', isRequired: true, dryRun: true });
    expect(await explain('ann')).toMatchObject({ granted: true });
    await send({ verb: 'userRequire', isRequired: true });
    expect(await explain('ann')).toMatchObject({ code: 'KEY_REQUIRED' });
    expect(await explain('ann', 'eve')).toMatchObject({ code: 'KEY_OTHER_USER' });
    expect(await explain('ann', 'web')).toMatchObject({ granted: true });

    const grant = await service.checkout(feature, { user: 'eve' });
    const ended = new Promise((resolve) => grant.on('ended', resolve));
    const removal = { verb: 'userRemove' as const, names: ['eve', 'nobody'] };
    const result = { removed: ['eve'], unknown: ['nobody'], grants: [] };
    expect(await send({ ...removal, dryRun: true })).toMatchObject({ ...result, ending: { grants: 1, queued: 0 } });
    expect(await send(removal)).toMatchObject(result);
    await ended;
    expect(await explain('eve', 'web')).toMatchObject({ code: 'EXCLUDED' });
  }),
);

it('keeps the kind of a replaced key, but not of a removed one', { tags: 'slow' }, () =>
  onPair(async (pair) => {
    const { send, issue } = administratorOf(pair);
    await issue('web', { isService: true });
    await using replaced = await issue('web', { replace: true });
    await (await replaced.checkout(feature, { user: 'ann' })).checkin();
    await send({ verb: 'userRemove', names: ['web'] });
    await using added = await issue('web');
    await expect(added.checkout(feature, { user: 'ann' })).rejects.toMatchObject({ code: 'KEY_OTHER_USER' });
  }),
);

it("neither issues a service's key nor explains its request under an earlier ledger version", { tags: 'slow' }, () =>
  onPair(async (pair) => {
    const { send, issue } = administratorOf(pair);
    const refused = { message: expect.stringMatching(vendorUpgrades), details: { reason: 'LEDGER_VERSION' } };
    await expect(issue('web', { isService: true })).rejects.toMatchObject(refused);
    await expect(send({ verb: 'policyExplain', feature, user: 'ann', via: 'web' })).rejects.toMatchObject(refused);
    await issue('web', { isService: false });
    expect(await send({ verb: 'userKeys' })).toMatchObject({ users: [{ name: 'web', isJob: false }] });
  }, holderFieldsVersion - 1),
);

it('says that the limit on keys will rise under an earlier ledger version', { tags: 'slow' }, () =>
  onPair(async (pair) => {
    const real = { ...ledgerLimits };
    onTestFinished(() => void Object.assign(ledgerLimits, real));
    Object.assign(ledgerLimits, { smallPersonalKeysMax: 0 });
    await expect(administratorOf(pair).issue('ann')).rejects.toMatchObject({
      message: expect.stringMatching(vendorUpgrades),
      details: { reason: 'TOO_MANY_USERS' },
    });
  }, manyKeysVersion - 1),
);
