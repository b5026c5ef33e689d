import { policyLimits } from '@lic/core/internal';
import { describe, expect, it } from 'vitest';
import { Cluster } from '../cluster/cluster.ts';

const userOf = (number: number): string => `firstname.lastname-${number}@engineering.example.com`;

function policyOf({ users, rules }: { readonly users: number; readonly rules: number }): string {
  const members = Array.from({ length: users }, (_, at) => `    - ${userOf(at)}\n`);
  const limits = Array.from({ length: rules }, (_, at) => `      - { user: ${userOf(users + at)}, count: 1 }\n`);
  const features = `features:\n  compare:\n    exclude: [{ group: staff }]\n    max:\n${limits.join('')}`;
  return `policy: 1\ngroups:\n  staff:\n${members.join('')}${features}`;
}

describe('a policy that is larger than a log entry', () => {
  it('is applied through a standby, survives a failover, and is shown again', async () => {
    const text = policyOf({ users: 50_000, rules: 10_000 });
    const cluster = await Cluster.start();
    const standby = cluster.server(2);
    const answer = await (await cluster.link(standby)).admin(standby.adminToken, { verb: 'policyApply', text });
    expect(answer).toMatchObject({ t: 'adminAnswer', result: { rules: 10_001 } });
    await cluster.run(500);
    (await cluster.leader()).kill();
    await cluster.run(5000);
    const link = await cluster.link(standby);
    const shown = await link.admin(standby.adminToken, { verb: 'policyShow' });
    expect(shown.t === 'adminAnswer' && shown.result['text'] === text).toBe(true);
    const client = cluster.client({ user: userOf(49_999) });
    await expect(cluster.during(client.checkout('compare'))).rejects.toMatchObject({ code: 'EXCLUDED' });
  });

  it('is shown through a standby at the limits of its text and rules', async () => {
    const name = 'f'.repeat(64);
    const rules = Array.from({ length: policyLimits.rulesMax }, (_, at) => `      - user: ${name}-${userOf(at)}\n`);
    const head = `policy: 1\nfeatures:\n  ${name}:\n    exclude:\n${rules.join('')}`;
    const text = head.padEnd(policyLimits.charsMax, '#');
    const cluster = await Cluster.start({ features: [{ name, version: '1.0', count: 1 }] });
    const standby = cluster.server(2);
    const link = await cluster.link(standby);
    const applied = await link.admin(standby.adminToken, { verb: 'policyApply', text });
    expect(applied.t === 'adminAnswer' ? applied.result['rules'] : applied).toBe(policyLimits.rulesMax);
    const shown = await link.admin(standby.adminToken, { verb: 'policyShow' });
    expect(shown.t === 'adminAnswer' ? shown.result['text'] === text : shown).toBe(true);
  });

  it.each(['policyCheck', 'policyApply'] as const)('is refused by %s while an upgrade is held', async (verb) => {
    const cluster = await Cluster.make();
    for (const server of cluster.servers) server.ledgerVersions = { min: 1, max: 15 };
    await cluster.startAll();
    const leader = await cluster.leader();
    const text = policyOf({ users: 10_000, rules: 1 });
    expect(await (await cluster.link(leader)).admin(leader.adminToken, { verb, text })).toMatchObject({
      t: 'error',
      message: expect.stringContaining('need ledger version 16, but version 15 is active'),
    });
  });
});
