import { whyNoLocalCluster } from '@lic/consensus-etcd/internal';
import { whyNoHostingCluster } from '@lic/support/hosting-cluster';
import { RunningProcess } from '@lic/support/lic-process';
import { labProgram } from '@lic/support/repository';
import { expect, it } from 'vitest';
import { whyNoDelay } from './failover/between-regions.ts';
import { parts } from './parts.ts';

const needEtcd = ['throughput', 'on-etcd', 'kills', 'regions', 'freezes'];
const needDelay = ['regions', 'packet-loss'];

it.for(Object.keys(parts))('the part %s runs, and prints figures', { timeout: 300_000 }, async (part, { skip }) => {
  const missing =
    (needEtcd.includes(part) ? whyNoLocalCluster() : undefined) ??
    (needDelay.includes(part) ? whyNoDelay() : undefined);
  skip(missing !== undefined, missing);
  skip(part === 'hosting-failover' && whyNoHostingCluster !== undefined, whyNoHostingCluster);
  await using bench = new RunningProcess(process.execPath, labProgram('bench', 'main'), '--tiny', '--only', part);
  expect(await bench.ended(), bench.lines.join('\n')).toBe(0);
  const figures = bench.lines.slice(2).join('\n');
  expect(figures).toMatch(/\d/);
  expect(figures).not.toContain('NaN');
});
