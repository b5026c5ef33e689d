import { existsSync, rmSync } from 'node:fs';
import { fakeServiceManager } from '@lic/common/src/testing/fake-service-manager.ts';
import { simulatedService } from '@lic/common/src/testing/simulated-service.ts';
import { expect, it } from 'vitest';
import { compare, InProcessTriad } from '../../../../testing/in-process-triad.ts';
import { lic } from '../../../../testing/lic.ts';

it("lic restore changes nothing without --yes, and protects a service's directory first", {
  tags: 'slow',
}, async () => {
  await using site = await InProcessTriad.start([compare], {}, { isSingle: true });
  const [file, config, data] = [site.folder.at('backup.gz'), site.at(1, 'config.yaml'), site.at(1, 'data')];
  expect(await site.lic('backup', file)).toMatchObject({ code: 0 });
  await site.stopAll();
  rmSync(data, { recursive: true });

  await simulatedService('stopped');
  let protectedWhen = 'never';
  fakeServiceManager({
    standardService: () => ({ name: 'lic', data }),
    prepare() {
      protectedWhen = existsSync(data) ? 'after the data' : 'before the data';
    },
  });
  const restore = async (...more: readonly string[]) => {
    const { code, stdout } = await lic('restore', file, '-c', config, '--json', ...more);
    return [code, JSON.parse(stdout), protectedWhen, existsSync(data)];
  };
  expect(await restore()).toMatchObject([2, { ok: false, code: 'NOT_CONFIRMED' }, 'never', false]);
  expect(await restore('--yes')).toMatchObject([0, { ok: true, server: 'lic1' }, 'before the data', true]);
});
