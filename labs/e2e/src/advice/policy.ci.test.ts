// What an administrator sees of the policy when the licenses change, and when the policy is checked.
import { writeFile } from 'node:fs/promises';
import { virtualEpochMs } from '@lic/runtime/internal/virtual';
import { Cluster } from '@lic/simulator';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { afterAll, expect, it } from 'vitest';
import { ClusterTerminal } from './cluster-terminal.ts';
import { follow, printedNotices } from './follow.ts';

const directory = await TemporaryDirectory.make();
afterAll(() => directory[Symbol.asyncDispose]());

async function saved(name: string, text: string): Promise<string> {
  await writeFile(directory.at(name), text);
  return directory.at(name);
}

const seats = (name: string) => ({ name, version: '1.0', count: 3 });
const renewed = [seats('newer'), { ...seats('studio'), suite: [{ name: 'net', version: '1.0' }] }];
const policy = `policy: 1
groups: { students: [eve], lab: [ann] }
features:
  old: { exclude: [{ group: students }] }
  net: { reserve: [{ group: lab, count: 2 }] }
`;
const corrected = policy.replace('old:', 'newer:').replace('net:', 'studio:');

it('lists the rules that a renewal disables, and keeps a notice that blocks no edit', async () => {
  const cluster = await Cluster.start({ features: [seats('old'), seats('net')] });
  await using terminal = await ClusterTerminal.ofAdministrator(cluster);
  const apply = async (text: string) => terminal.lic('policy', 'apply', await saved('policy', text));
  expect(await apply(policy)).toMatchObject({ code: 0 });
  const renewal = await saved('renewal', await cluster.signLicense({ id: 'license-2', features: renewed }));

  for (const flag of ['--dry-run', '--yes']) {
    expect(await printedNotices(terminal, 'POLICY_STALE')).toEqual([]);
    const { code, stdout } = await terminal.lic('reload', renewal, flag);
    expect(code).toBe(0);
    expect(stdout).toContain('Warning: 2 rules of the policy for "old", "net" will no longer have any effect.');
    expect(stdout).toContain('  line 4: old: exclude group students: the license has no feature "old"');
    expect(stdout).toContain('  line 5: net: reserve group lab 2: "net" has no seats of its own');
  }

  expect(await apply(policy.replace('[eve]', '[eve, zoe]'))).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('  line 4: old: exclude group students'),
  });
  expect(await apply(`${policy}  newr: { idle: 1h }`)).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('no feature "newr"'),
  });
  await follow(terminal, 'POLICY_STALE', {
    'lic policy check FILE': { values: { FILE: await saved('policy', policy) }, shows: /line 4: old.*line 5: net/s },
    'lic policy apply FILE': { values: { FILE: await saved('corrected', corrected) } },
  });
});

it('raises the notice when a renewal that was added in advance takes over', async () => {
  const switchover = new Date(virtualEpochMs + 40_000).toISOString();
  const cluster = await Cluster.start({
    features: [seats('old'), seats('net')].map((one) => ({ ...one, expiresAt: switchover })),
  });
  await using terminal = await ClusterTerminal.ofAdministrator(cluster);
  await terminal.lic('policy', 'apply', await saved('policy', policy));
  const features = renewed.map((one) => ({ ...one, startsAt: switchover }));
  const renewal = await saved('renewal', await cluster.signLicense({ id: 'license-2', features }));
  expect(JSON.parse((await terminal.lic('license', 'add', renewal, '--json')).stdout)).toMatchObject({
    changed: true,
    lostRules: [4, 5].map((line) => ({ line, message: expect.stringContaining(': after ') })),
    lostRuleCount: 2,
  });
  expect(await printedNotices(terminal, 'POLICY_STALE')).toEqual([]);
  await cluster.run(40_000);
  await terminal.untilStatus(/2 rules of the policy have no effect\. Line 4: after .* Line 5: after /);
});

it('lists a swap of reservations and a changed setting, and warns of a host with a domain', async () => {
  const cluster = await Cluster.start({ features: [seats('cad')] });
  await using terminal = await ClusterTerminal.ofAdministrator(cluster);
  const run = async (verb: string, users: readonly string[], more = '') => {
    const reserve = users.map((user) => `{ user: ${user}, count: 1 }`).join();
    const text = `policy: 1\nfeatures: { cad: { exclude: [{ host: lab1 }], reserve: [${reserve}] } }\n${more}`;
    return (await terminal.lic('policy', verb, await saved('policy', text))).stdout;
  };
  await cluster.during(cluster.client({ user: 'eve', host: 'lab1.example.com' }).checkout('cad'));
  expect(await run('apply', ['ann', 'bob', 'cy'])).toContain('"lab1" does not match "lab1.example.com"');
  expect(await run('check', ['ann', 'cy', 'bob'])).toContain(
    '0 removed. The order of reservations changes.\n  ~ cad: reserve for user cy, then user bob\n',
  );
  expect(await run('check', ['dee', 'ann', 'cy'])).not.toContain('order');
  expect(await run('check', ['ann', 'bob', 'cy'], 'ignoreCase: true')).toContain(
    '0 removed. The matching of names changes.\n  + ignoreCase: true\n',
  );
});
