import { mkdir, writeFile } from 'node:fs/promises';
import { LicError } from '@lic/interfaces';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { onTestFinished } from 'vitest';
import type { ServiceState } from '../system/services/service-manager.ts';
import { fakeServiceManager } from './fake-service-manager.ts';

/**
 * Gives this test a machine with one self-installed service, whose configuration is in a temporary directory. It
 * replaces every part of the service manager that would run a program.
 */
export async function simulatedService(state: ServiceState) {
  const home = await TemporaryDirectory.make();
  onTestFinished(() => home[Symbol.asyncDispose]());
  const service = { state, home, config: home.at('config.yaml'), data: home.at('data') };
  const refuseForeign = (): void => {
    if (service.state === 'foreign') throw new LicError('USAGE', 'lic did not install the service.');
  };
  const become = (next: ServiceState): void => {
    refuseForeign();
    service.state = next;
  };
  fakeServiceManager({
    firstConfig: service.config,
    isSelfInstalled: true,
    isPackaged: true,
    isAvailable: true,
    standardService: (config) => (config === service.config ? { name: 'lic', data: service.data } : undefined),
    isPrivileged: () => true,
    state: () => service.state,
    prepare: refuseForeign,
    assertPrivate() {},
    async keepReadable() {},
    install: () => become(service.state === 'absent' ? 'stopped' : service.state),
    uninstall: () => become('absent'),
    start() {
      if (service.state === 'absent') throw new LicError('NO_SERVER', 'The service is not installed.');
      become('running');
    },
    stop: () => become(service.state === 'running' ? 'stopped' : service.state),
    firewallAdvice: () => undefined,
  });
  await mkdir(service.data);
  const files = { license: 'license.lic', vendorKey: 'vendor.pub', identity: 'identity.key', data: 'data' };
  await writeFile(service.config, JSON.stringify({ ...files, listen: ['tls://127.0.0.1:0'] }));
  return service;
}
