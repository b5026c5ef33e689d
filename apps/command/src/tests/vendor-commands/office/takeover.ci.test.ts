import { readFileSync, writeFileSync } from 'node:fs';
import { hostHere } from '@lic/client/node';
import { parseRequest } from '@lic/vendor';
import { afterEach, expect, it, vi } from 'vitest';
import { compare, InProcessTriad } from '../../../testing/in-process-triad.ts';
import { lic } from '../../../testing/lic.ts';

afterEach(() => {
  vi.unstubAllEnvs();
});

it('takes over a running triad, whose counters, named users and borrowed seats survive each new file', async () => {
  const features = [
    compare,
    { name: 'design', version: '1', count: 2, named: { changesMax: 0, per: 'year' } },
    { name: 'render', version: '1', count: 100, metered: 'year' },
    { name: 'export', version: '1', count: 100, metered: 'once' },
  ];
  await using triad = await InProcessTriad.start(features);
  const at = (name: string): string => triad.folder.at(name);
  vi.stubEnv('LIC_OFFICE', triad.folder.path);
  writeFileSync(
    at('catalog.yaml'),
    JSON.stringify({ vendor: 'acme', bindHosts: false, products: { all: { features } } }),
  );
  const issue = (...args: string[]) =>
    lic('issue', 'acme', '-k', at('vendor/vendor.key'), '-o', at('next.lic'), ...args);
  const issueAndLoad = async (...args: string[]): Promise<void> => {
    expect(await issue(...args)).toMatchObject({ code: 0 });
    expect(await triad.lic('license', 'add', at('next.lic'), ...args.filter((arg) => arg === '--yes'))).toMatchObject({
      code: 0,
    });
  };

  const anonymous = ['--servers', triad.addresses.join(), '--vendor-key', triad.vendorKey];
  expect((await lic('request', '-o', at('request.json'), ...anonymous)).stderr).toContain('UNAUTHORIZED');
  expect((await lic('status', '--json', ...anonymous)).stdout).not.toContain('hostId');
  expect(await triad.lic('request', '-o', at('request.json'))).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('\n\nActive licenses: ') as string,
  });
  const { servers, licenses = [] } = parseRequest(readFileSync(at('request.json')));
  const { hostId } = await hostHere();
  expect(servers.map((one) => [one.name, one.address, one.hostId])).toEqual(
    InProcessTriad.names.map((name, index) => [name, triad.addresses[index], hostId]),
  );

  const first = ['--request', at('request.json'), '--product', 'all=1', '--for', '1y'];
  expect(await issue(...first)).toMatchObject({ code: 2, stderr: expect.stringContaining('--supersedes') as string });
  await issueAndLoad(...first, '--supersedes', licenses[0]?.id ?? '', '--yes');
  for (const feature of ['render', 'export']) await triad.lic('consume', feature, '--count', '30');
  await triad.lic('borrow', 'compare', '--for', '1h', '--file', at('compare.borrow'));
  await using client = triad.client('ann');
  await client.withLicense('design', async () => {});
  await issueAndLoad('--add', 'all=1');
  await issueAndLoad('--renew', '1y', '--product', 'all=1');
  const { pools } = await triad.status();
  expect(Object.fromEntries(pools.map((pool) => [pool.feature, pool]))).toMatchObject({
    compare: { count: 10, borrowed: 1 },
    design: { count: 4, named: { seats: 1 } },
    render: { count: 200, inUse: 30 },
    export: { count: 200, inUse: 30 },
  });
});
