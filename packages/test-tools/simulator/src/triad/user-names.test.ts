import type { AdminRequest } from '@lic/protocol';
import { expect, it } from 'vitest';
import { Cluster } from '../cluster/cluster.ts';

const borrow = { longestSeconds: 3600, countMax: 2 };
const cad = { name: 'cad', version: '1', count: 2, named: { changesMax: 0, per: 'year' }, borrow } as const;

it('two spellings of a name become one user when a held upgrade is finalized', { tags: 'slow' }, async () => {
  const cluster = await Cluster.make({ features: [cad] });
  for (const server of cluster.servers) server.ledgerVersions = { min: 1, max: 15 };
  await cluster.startAll();
  const ask = async (request: AdminRequest) => {
    const leader = await cluster.leader();
    return (await cluster.link(leader)).admin(leader.adminToken, request);
  };
  const take = (user: string) => cluster.during(cluster.client({ user }).checkout('cad'));
  const rules = 'policy: 1\nfeatures: { cad: { exclude: [{ user: eve }, { user: Eve }] } }\n';
  const dated = `${rules}prices: { currency: EUR, features: { cad: { perYear: 1, from: 2027-01-01 } } }`;
  await ask({ verb: 'policyApply', text: rules });
  expect(await ask({ verb: 'policyApply', text: dated })).toMatchObject({ details: { reason: 'LEDGER_VERSION' } });
  const held = [await take('Ann'), await take('ann')];

  for (const server of cluster.servers) {
    await cluster.during(server.stop());
    server.ledgerVersions = { min: 1, max: 16 };
    await cluster.during(server.start());
    await cluster.run(3_000);
  }
  const { ledger } = (await cluster.leader()).server.inspect();
  await cluster.until('the raise', () => ledger.summary().ledgerVersion === 16, 20_000);

  held.push(await take('ANN'), await take('bob'));
  await expect(take('EVE')).rejects.toMatchObject({ code: 'EXCLUDED' });
  expect(held.map(({ holds }) => holds)).toEqual([true, true, true, true]);
  expect(await ask({ verb: 'grants', user: 'aNN' })).toMatchObject({ result: { total: 3 } });
  expect(await ask({ verb: 'users', user: 'ann' })).toMatchObject({ result: { total: 1 } });
  expect(JSON.stringify(await ask({ verb: 'policyApply', text: dated }))).toContain('per year from 2027-01-01');
  expect(JSON.stringify(await ask({ verb: 'policyCheck', text: `${rules}ignoreCase: false` }))).toContain(
    '+ ignoreCase: false',
  );
  // The file is also valid where no policy has its rules yet.
  await ask({ verb: 'policyApply', text: 'policy: 1' });
  expect(JSON.stringify(await ask({ verb: 'policyApply', text: rules }))).toContain('differ only in case are equal');
});
