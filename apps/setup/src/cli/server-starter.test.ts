// A server that is told of a first start grants immediately, although clients may hold seats (guarantee M1 Forming).

import { fakeServiceManager } from '@lic/common/src/testing/fake-service-manager.ts';
import { simulatedService } from '@lic/common/src/testing/simulated-service.ts';
import { LicError } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { declareFirstStart, takeFirstStart } from '@lic/server/src/daemon/first-start.ts';
import { expect, it } from 'vitest';
import { ServerStarter } from './server-starter.ts';

it.each([true, false])('a service is told of a first start only if this is one (%s)', async (isNew) => {
  const service = await simulatedService('absent');
  // As after a set-up that was interrupted.
  if (!isNew) await declareFirstStart(service.data, runtime.now());
  await new ServerStarter(true).start(service.config, { isNew });
  expect([service.state, await takeFirstStart(service.data, runtime.now())]).toEqual(['running', isNew]);
});

it('a service that did not start is not told of a first start later', async () => {
  const { config, data } = await simulatedService('absent');
  fakeServiceManager({
    start() {
      throw new LicError('NO_SERVER', 'The port is taken.');
    },
  });
  await expect(new ServerStarter(true).start(config, { isNew: true })).rejects.toThrow('The port is taken. Fix');
  expect(await takeFirstStart(data, runtime.now())).toBe(false);
});
