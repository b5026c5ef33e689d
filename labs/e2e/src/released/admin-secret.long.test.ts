import { dirname, join } from 'node:path';
import { adminTokenPath } from '@lic/server/src/config/admin-token.ts';
import { type Outcome, runLic } from '@lic/support/run-lic';
import { TriadUnderTest } from '@lic/support/triad-under-test';
import { expect, it } from 'vitest';
import { describeFirstRelease } from './each-release.ts';
import { today, type Version } from './releases.ts';
import { features } from './seats.ts';

const timeout = 60_000;

const start = ({ lic }: Version): Promise<TriadUnderTest> =>
  TriadUnderTest.start(features, ['failback=sticky'], 'tcp', {}, lic);

/** Drains a server with the admin token of the first one. */
function drain({ lic }: Version, triad: TriadUnderTest, ...more: readonly string[]): Promise<Outcome> {
  const token = adminTokenPath(join(dirname(triad.servers[0]!.config), 'data'));
  const access = ['--servers', triad.addresses('tcp', 1).join(), '--token-file', token, ...more];
  return runLic(['drain', 'secondary-2', ...access], {}, '', lic);
}

describeFirstRelease((released) => {
  it('its CLI, which sends the plain admin token, is served and reported to the administrator', {
    timeout,
  }, async () => {
    await using triad = await start(today);
    expect((await triad.status()).notices).toEqual([]);
    expect(await drain(released(), triad, '--vendor-key', triad.vendorKey)).toMatchObject({ code: 0 });
    expect((await triad.status()).notices).toEqual([
      expect.stringContaining('Requests from admin.token from 127.0.0.1'),
    ]);
  });

  it('its servers, which need the plain admin token, get it if the vendor key verifies them', {
    timeout,
  }, async () => {
    await using triad = await start(released());
    expect(await drain(today, triad)).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('SERVER_NOT_TRUSTED') as string,
    });
    expect(await drain(today, triad, '--vendor-key', triad.vendorKey)).toMatchObject({ code: 0 });
    expect(await runLic(['admin', 'list', '--dir', triad.triadPath])).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('Update all servers first') as string,
    });
  });
});
