import { LicError } from '@lic/interfaces';
import { expect, it } from 'vitest';
import { HostingWorld } from './testing/hosting-world.ts';

it('reports a full disk, and passes its health check so that holders stay connected', async () => {
  const world = await HostingWorld.start();
  world.storage = { ...world.storage, write: () => Promise.reject(new LicError('ENOSPC', 'No space left on device')) };
  await world.restart();
  expect(await world.finish(world.hosting.health())).toEqual({ ok: true, problems: ['storageFull'] });
});
