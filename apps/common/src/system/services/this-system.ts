import type { ServiceManager } from './service-manager.ts';
import { systemd } from './systemd.ts';
import { windowsServices } from './windows.ts';

/** The service manager of this machine. No other file asks which system it runs on in order to deal with services. */
export const services: ServiceManager = process.platform === 'win32' ? windowsServices() : systemd;
