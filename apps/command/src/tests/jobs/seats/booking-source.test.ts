import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type ClientOptions, createClient } from '@lic/client';
import { bookingSource, newBookingKey } from '@lic/jobs/src/seats/booking-source.ts';
import { isHeld } from '@lic/jobs/src/seats/held-seats.ts';
import { tcp } from '@lic/transport-tcp';
import { expect, it } from 'vitest';
import { InProcessTriad } from '../../../testing/in-process-triad.ts';

const features = [
  { name: 'solver', version: '1.0', count: 3 },
  { name: 'mesher', version: '1.0', count: 1, sharedBy: ['user'] },
];

it('books several features across a failover, shows them, and stores no key', { tags: 'slow' }, async () => {
  await using triad = await InProcessTriad.start(features);
  const { addresses: servers, vendorKey } = triad;
  const options: ClientOptions = { servers, vendorKey, transports: [tcp()], identity: { user: 'ann', host: 'n1' } };
  const key = newBookingKey();
  await using desktop = triad.client('bob');
  const mesher = await desktop.checkout('mesher');

  await using source = bookingSource(options, { key });
  const wanted = { features: ['solver', 'mesher'], count: 1, counts: [{ count: 3 }, { count: 1 }], waitMs: 3_600_000 };
  const booking = source.take(wanted, { signal: new AbortController().signal, onQueued: () => {} });
  const { inControl } = await triad.until('it waits', ({ pools }) => pools.every(({ queued }) => queued === 1));
  await (await desktop.checkout('solver', { count: 3 })).checkin();
  await mesher.checkin();
  expect(isHeld(await booking)).toBe(true);

  await using job = createClient({ ...options, booking: key });
  await job.checkout('solver');
  await triad.stop(inControl!);
  await job.checkout('mesher');
  await expect(desktop.checkout('solver')).rejects.toMatchObject({ code: 'NO_SEATS' });

  const { stdout: status } = await triad.lic('status');
  expect(status).toMatch(/IN USE +BOOKED +FREE.*\nsolver +1\.0 +3 +3 +2 +0/);
  expect(status).toMatch(/solver +2 +ann .* booking of 3\n.*solver +1 +ann .* active, from a booking/s);
  const { stdout: lmstat } = await triad.lic('lmstat', '-f', 'solver');
  expect(lmstat).toMatch(/Total of 3 licenses in use.*\n {4}ann n1 .*\t2 RESERVATIONs for BOOKING ann/s);

  const files = await readdir(triad.folder.path, { recursive: true, withFileTypes: true });
  const stored = files
    .filter((file) => file.isFile())
    .map((file) => readFile(join(file.parentPath, file.name), 'latin1'));
  const everything = [...(await Promise.all(stored)), JSON.stringify(await triad.status())].join();
  expect(everything).toContain('"book":true');
  expect(everything).not.toContain(key);
});
