import { X509Certificate } from 'node:crypto';
import { issue } from '@lic/common/src/testing/test-certificates.ts';
import { silentLogger } from '@lic/interfaces';
import { dayMs } from '@lic/runtime/internal/durations';
import { RenewableTls } from '@lic/sockets/node';
import { createVirtualWorld } from '@lic/testkit';
import { expect, it, vi } from 'vitest';
import { CertificateWatch } from './certificate-watch.ts';

it('warns daily from 30 days before the expiry, until a new certificate is read', { tags: 'slow' }, async () => {
  const world = createVirtualWorld({ seed: 1 });
  const clock = world.runtime('service');
  const old = issue('127.0.0.1', { untilDays: 50 });
  const endMs = Date.parse(new X509Certificate(old.cert).validTo);
  const renewed = issue('127.0.0.1');
  const aheadMs = endMs - 31.5 * dayMs - clock.now();
  const warn = vi.fn();
  using watch = new CertificateWatch(new RenewableTls({ listen: old }), {
    runtime: { ...clock, now: () => clock.now() + aheadMs },
    logger: { ...silentLogger, warn },
    read: async () => ({ listen: renewed }),
  });
  expect(watch.expiresAtMs()).toBe(endMs);

  await world.run({ forMs: 32.5 * dayMs });
  const messages = warn.mock.calls.map(([message]) => message);
  expect(messages).toEqual([...Array(30).fill('the certificate expires soon'), 'the certificate is not valid']);

  await watch.reread();
  await world.run({ forMs: 2 * dayMs });
  expect(warn).toHaveBeenCalledTimes(31);
  expect(watch.expiresAtMs()).toBeGreaterThan(endMs);
});
