// Real servers with the default timing, on networks that drop some packets without a reset or an ICMP message.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execFileSync, spawnSync } from '@lic/support/children';
import { missingForNetworkLab, NetworkLab } from '@lic/support/network-lab';
import { type Scheme, serverNames, TriadUnderTest } from '@lic/support/triad-under-test';
import { until } from '@lic/support/waiting';
import { beforeEach, expect, it } from 'vitest';

const features = [{ name: 'compare', version: '12.0', count: 10 }];
const boundMs = 120_000;

beforeEach(({ skip }) => {
  const missing = spawnSync('iptables', ['-V']).status === 0 ? missingForNetworkLab() : 'needs iptables';
  if (missing !== '') skip(missing);
});

function runOn(lab: NetworkLab, host: string, line: string): string {
  const [command = '', ...args] = [...lab.host(host).enter, ...line.split(' ')];
  return execFileSync(command, args, { encoding: 'utf8' });
}

function start(lab: NetworkLab, scheme: Scheme = 'tls'): Promise<TriadUnderTest> {
  return TriadUnderTest.startServers({ lab, features, scheme, settings: { profile: 'lan', failback: 'sticky' } });
}

/** Waits until the output of `lic status` on a desktop matches, and returns it. */
function statusWith(triad: TriadUnderTest, pattern: RegExp): Promise<string> {
  const read = async () => {
    const asked = triad.run('desktop', 'status');
    await asked.ended();
    const text = asked.lines.join('\n');
    return pattern.test(text) ? text : undefined;
  };
  return until(`the status matches ${pattern}`, read, { boundMs });
}

it('firewalls that drop only new connections degrade the triad, until they are opened', async () => {
  using lab = new NetworkLab([...serverNames, 'desktop']);
  await using triad = await start(lab);
  const leader = await triad.healthyLeader();
  const standbys = serverNames.filter((_, at) => at + 1 !== leader);
  for (const name of standbys) runOn(lab, name, 'iptables -A INPUT -i eth0 -p tcp --syn -j DROP');
  const text = await statusWith(triad, /ADDRESS_UNREACHABLE.*ADDRESS_UNREACHABLE/s);
  expect(text).toMatch(/^Degraded.*time\s+out.*firewalls/s);
  for (const name of standbys) runOn(lab, name, 'iptables -F');
  expect(await statusWith(triad, /^In sync/)).not.toContain('ADDRESS_UNREACHABLE');
});

it('no checkout fails when the open connections between the servers die silently', async () => {
  using lab = new NetworkLab([...serverNames, 'desktop']);
  await using triad = await start(lab);
  await using holder = triad.run('desktop', 'checkout', 'compare', '--json');
  await holder.line('"granted":true');
  for (const name of serverNames) {
    const sockets = runOn(lab, name, `ss -Htn state established not dst ${lab.host('desktop').address}`);
    const links = [...sockets.matchAll(/:(\d+) +[\d.]+:(\d+)/g)];
    expect(links.length).toBeGreaterThanOrEqual(2);
    for (const [, own, other] of links)
      runOn(lab, name, `iptables -A INPUT -p tcp --sport ${other} --dport ${own} -j DROP`);
  }
  await using newcomer = triad.run('desktop', 'checkout', 'compare', '--json');
  expect(JSON.parse(await newcomer.line('"granted"'))).toMatchObject({ granted: true });
  await statusWith(triad, /^In sync/);
  expect(holder.lines.join()).not.toMatch(/lost|ended/);
});

it.for(['tcp', 'tls'] as const)('the status names the MTU if jumbo frames are dropped, over %s', async (scheme) => {
  using lab = new NetworkLab([...serverNames, 'desktop']);
  lab.setRouterMtu(9_000);
  // Without segmentation offload, the router sees each packet's true size.
  for (const name of serverNames) runOn(lab, name, 'ip link set eth0 mtu 9000 gso_max_segs 1');
  await using triad = await start(lab, scheme);
  lab.setRouterMtu(1_500);
  const policy = join(triad.directory, 'policy.yaml');
  writeFileSync(policy, `policy: 1\n# ${'x'.repeat(3_000)}\nrules: []\n`);
  await using _applying = triad.run('desktop', 'policy', 'apply', policy);
  // Each path is found by itself, and each server has two.
  const text = await statusWith(triad, /LARGE_MESSAGES_LOST.*LARGE_MESSAGES_LOST/s);
  expect(text).toMatch(/Large messages .*\sare\s+being\s+dropped,\s+although\s+small\s+messages.*MTU/s);
  expect(text).not.toMatch(/^In sync|Start the|paused/);
  for (const name of serverNames) runOn(lab, name, 'ip link set eth0 mtu 1500');
  expect(await statusWith(triad, /^In sync/)).not.toContain('MTU');
});
