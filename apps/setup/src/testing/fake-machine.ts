import dns from 'node:dns/promises';
import { syncBuiltinESMExports } from 'node:module';
import { isIP } from 'node:net';
import os from 'node:os';
import { LicError } from '@lic/interfaces';
import { onTestFinished, vi } from 'vitest';

/** What a machine knows about the network. */
export interface FakeMachine {
  readonly hostname?: string;
  /** The addresses of each name. No other name resolves. */
  readonly hosts?: Readonly<Record<string, readonly string[]>>;
  /** The addresses of its interfaces. */
  readonly interfaces?: readonly string[];
}

/** Replaces the host name, the resolver and the list of interfaces until the test ends. Sockets are not affected. */
export function fakeMachine({ hostname = 'lic1', hosts = {}, interfaces = ['127.0.0.1', '::1'] }: FakeMachine): void {
  const entry = (address: string) => ({ address, family: isIP(address) });
  const lookup = async (host: string, options?: { all?: boolean }) => {
    const found = (isIP(host) === 0 ? hosts[host] : [host])?.map(entry);
    if (found === undefined) throw new LicError('ENOTFOUND', 'no such name');
    return options?.all === true ? found : found[0];
  };
  const spies = [
    vi.spyOn(dns, 'lookup').mockImplementation(lookup as never),
    vi.spyOn(os, 'hostname').mockReturnValue(hostname),
    vi.spyOn(os, 'networkInterfaces').mockReturnValue({ eth0: interfaces.map(entry) } as never),
  ];
  syncBuiltinESMExports();
  onTestFinished(() => {
    for (const spy of spies) spy.mockRestore();
    syncBuiltinESMExports();
  });
}
