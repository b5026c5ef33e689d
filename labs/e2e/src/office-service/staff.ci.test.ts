import { runLic } from '@lic/support/run-lic';
import { expect, it } from 'vitest';
import { ServedOffice } from './served-office.ts';

it('answers a clerk on a port of its own, and stops with both ports', async () => {
  await using served = await ServedOffice.make();
  const { stdout: token } = await served.lic('office staff add ann --role sales');
  const service = await served.start('--staff-listen', '127.0.0.1:0');
  const staffUrl = (await service.line('staff URL')).replace(/.* /, '');
  const sell = (url: string) =>
    runLic('sell solo --product studio=1 --for 1y --machines 1 --json'.split(' '), {
      LIC_OFFICE: url,
      LIC_OFFICE_TOKEN: token,
    });
  expect((await sell(served.url)).stderr).toContain('--staff-listen');
  const { key } = JSON.parse((await sell(staffUrl)).stdout) as { key: string };
  expect((await served.activate(key, 1)).status).toBe(200);
  expect(await service.stop('SIGTERM')).toBe(0);
});

it("refuses the staff's port without TLS beyond loopback", async () => {
  await using served = await ServedOffice.make();
  const { code, stderr } = await served.lic('office serve -k vendor.key --staff-listen 192.0.2.1:8081');
  expect([code, stderr]).toEqual([2, expect.stringContaining('without TLS')]);
});
