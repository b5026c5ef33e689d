import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { RunningProcess } from '@lic/support/lic-process';
import { runLic } from '@lic/support/run-lic';
import type { TriadUnderTest } from '@lic/support/triad-under-test';
import { expect } from 'vitest';
import type { Version } from './releases.ts';

const policy = 'policy: 1\nfeatures:\n  compare:\n    max:\n      - { user: ann, count: 3 }\n';

/** Administers a triad with the `lic` of a given version, which also holds a seat meanwhile. */
export async function administer({ lic }: Version, triad: TriadUnderTest): Promise<void> {
  const access = ['--json', '--dir', triad.triadPath];
  const expectAnswer = async (verb: string, answer: object): Promise<void> => {
    const { code, stdout, stderr } = await runLic([...verb.split(' '), ...access], {}, '', lic);
    expect([code, JSON.parse(stdout || '{}')], `lic ${verb}: ${stderr}`).toEqual([0, expect.objectContaining(answer)]);
  };
  const policyPath = join(triad.directory, 'policy.yaml');
  await writeFile(policyPath, policy);

  await using holder = new RunningProcess(process.execPath, lic, 'checkout', 'compare', ...access);
  const { grant } = JSON.parse(await holder.line('"granted":true')) as { readonly grant: { readonly id: string } };
  await expectAnswer('status', { quorum: true, grants: [expect.objectContaining({ id: grant.id, state: 'active' })] });
  await expectAnswer('reload --dry-run', { ok: true, changed: false });
  await expectAnswer(`policy check ${policyPath}`, { ok: true, deniedCount: 0 });
  await expectAnswer(`policy apply ${policyPath}`, { ok: true });
  await expectAnswer('policy show', { ok: true, text: policy });
  await expectAnswer('drain primary', { ok: true, server: 'primary', drained: true });
  await expectAnswer('undrain primary', { ok: true, server: 'primary', drained: false });
  expect(await holder.stop('SIGTERM')).toBe(0);
  await expectAnswer('report', { record: expect.objectContaining({ holds: true }) });
}
