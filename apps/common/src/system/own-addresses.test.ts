import { syncBuiltinESMExports } from 'node:module';
import os from 'node:os';
import { expect, it, onTestFinished, vi } from 'vitest';
import { ownAddresses } from './own-addresses.ts';

it.skipIf(process.platform !== 'linux')('finds the addresses without netlink sockets (needs Linux)', () => {
  const usual = ownAddresses();
  const listing = vi.spyOn(os, 'networkInterfaces').mockImplementation(() => {
    throw new Error('uv_interface_addresses returned Unknown system error 97');
  });
  syncBuiltinESMExports();
  onTestFinished(() => {
    listing.mockRestore();
    syncBuiltinESMExports();
  });
  expect(usual).toContain('127.0.0.1');
  expect(ownAddresses()).toEqual(expect.arrayContaining([...usual]));
  expect(listing).toHaveBeenCalled();
});
