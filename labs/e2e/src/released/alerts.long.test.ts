import { appendFile, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { parseLicense } from '@lic/core';
import { startWebhook } from '@lic/server/src/testing/alert-receivers.ts';
import { LicProcess } from '@lic/support/lic-process';
import { runLic } from '@lic/support/run-lic';
import { TriadUnderTest } from '@lic/support/triad-under-test';
import { expect, it } from 'vitest';
import { describeFirstRelease } from './each-release.ts';
import { today } from './releases.ts';
import { features } from './seats.ts';

const timeout = 90_000;

describeFirstRelease((released) => {
  it('has servers that end no grants without --yes, and the first upgraded server reports their loss', async () => {
    using hook = await startWebhook();
    await using triad = await TriadUnderTest.start(features, [], 'tcp', {}, released().lic);
    const here = ['--dir', triad.triadPath];
    await using holder = new LicProcess('checkout', 'compare', '--json', ...here);
    await holder.line('"granted":true');
    const { vendor, licensee, servers } = parseLicense(await readFile(join(triad.triadPath, 'license.json'), 'utf8'));
    const [terms, next] = [join(triad.directory, 'other.json'), join(triad.directory, 'other.lic')];
    const other = { name: 'other', version: '1.0', count: 1 };
    await writeFile(terms, JSON.stringify({ vendor, licensee, servers, features: [other] }));
    await runLic(['sign', terms, '-k', join(triad.triadPath, 'vendor', 'vendor.key'), '-o', next]);
    expect(await runLic(['reload', next, ...here])).toMatchObject({
      code: 2,
      stdout: expect.stringContaining('would revoke grants'),
    });

    await triad.stopServer(3);
    await appendFile(triad.servers[2]?.config ?? '', `alerts: { after: 1s, webhooks: [{ url: "${hook.url}" }] }\n`);
    triad.lic = today.lic;
    triad.startServer(3);
    await triad.healthyLeader();
    triad.killServer(2);
    const lost = { code: 'SERVER_LOST', server: 'secondary-1', sender: 'secondary-2', state: 'firing' };
    await expect
      .poll(() => hook.posts.map(({ alert }) => alert), { timeout })
      .toContainEqual(expect.objectContaining(lost));
  });
});
