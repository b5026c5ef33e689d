import { onTestFinished } from 'vitest';
import type { ServiceManager } from '../system/services/service-manager.ts';
import { services } from '../system/services/this-system.ts';

/** Replaces parts of this machine's service manager until the test ends. Test files share their modules. */
export function fakeServiceManager(parts: Partial<ServiceManager>): void {
  const original = Object.getOwnPropertyDescriptors(services);
  Object.defineProperties(services, Object.getOwnPropertyDescriptors(parts));
  onTestFinished(() => void Object.defineProperties(services, original));
}
