import { readdir, rm, writeFile } from 'node:fs/promises';
import type { ServiceManager } from '@lic/common/src/system/services/service-manager.ts';
import { services } from '@lic/common/src/system/services/this-system.ts';
import { fakeServiceManager } from '@lic/common/src/testing/fake-service-manager.ts';
import { printedBy } from '@lic/common/src/testing/printed.ts';
import { simulatedService } from '@lic/common/src/testing/simulated-service.ts';
import { LicError } from '@lic/interfaces';
import { describe, expect, it } from 'vitest';
import { installService, uninstallService } from './service.ts';

const resultOf = async (command: typeof installService): Promise<unknown> =>
  JSON.parse((await printedBy(() => command({ json: true }))).stdout);

it.skipIf(process.platform === 'win32')('lic service points to systemctl on Linux', async () => {
  const { isSelfInstalled, standardService } = { ...services };
  await simulatedService('stopped');
  fakeServiceManager({ isSelfInstalled, standardService });
  await expect(installService({})).rejects.toThrow(/: sudo systemctl enable --now lic$/);
  await expect(uninstallService({ config: '/etc/lic/globex/config.yaml' })).rejects.toThrow(
    /: sudo systemctl disable --now lic@globex$/,
  );
});

it.each<[string, Partial<ServiceManager>, string]>([
  ['without the service host', { isAvailable: false }, 'needs lic.exe and lic-service-host.exe'],
  ['outside the standard place', { standardService: () => undefined }, "A service can't use"],
  ['without privileges', { isPrivileged: () => false }, 'can change services'],
])('lic service changes nothing %s', async (_, machine, reason) => {
  const service = await simulatedService('stopped');
  fakeServiceManager(machine);
  await expect(installService({})).rejects.toThrow(reason);
  await expect(uninstallService({})).rejects.toThrow(reason);
  expect(service.state).toBe('stopped');
});

describe('lic service install', () => {
  it('starts the service, warns of the firewall, and can be repeated', async () => {
    const service = await simulatedService('absent');
    fakeServiceManager({ firewallAdvice: () => 'Open the ports.' });
    const { stdout } = await printedBy(() => installService({}));
    expect(stdout).toMatch(/Open the ports.*The service lic is running.*To see its log/s);
    expect(service.state).toBe('running');
    expect((await printedBy(() => installService({}))).stdout).toContain('was already running');
    expect(await resultOf(installService)).toMatchObject({
      ok: true,
      service: 'lic',
      wasRunning: true,
      changed: false,
    });
  });

  it.each([
    ['absent', 'does not exist'],
    ['foreign', 'lic did not install'],
  ] as const)('without a configuration leaves a service that is %s alone', async (state, reason) => {
    const service = await simulatedService(state);
    await rm(service.config);
    await expect(installService({})).rejects.toThrow(reason);
    expect(service.state).toBe(state);
  });

  it.each(['identity.key', 'data'])('installs nothing if other users can access %s', async (name) => {
    const service = await simulatedService('absent');
    fakeServiceManager({
      assertPrivate(_config, path) {
        if (path === service.home.at(name)) throw new LicError('USAGE', 'It is not private.');
      },
    });
    await expect(installService({})).rejects.toThrow('not private');
    expect(service.state).toBe('absent');
  });
});

it('lic service uninstall keeps keys and data, and can be repeated', async () => {
  const service = await simulatedService('running');
  for (const name of ['identity.key', 'data/admin.token']) await writeFile(service.home.at(name), 'secret');
  const files = () => readdir(service.home.path, { recursive: true });
  const before = await files();
  expect((await printedBy(() => uninstallService({}))).stdout).toContain(`remain in ${service.home.path}.`);
  expect([service.state, await files()]).toEqual(['absent', before]);
  expect((await printedBy(() => uninstallService({}))).stdout).toContain('is not installed');
  expect(await resultOf(uninstallService)).toMatchObject({
    ok: true,
    service: 'lic',
    wasInstalled: false,
    changed: false,
  });
});
