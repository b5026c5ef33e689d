import { expect, it } from 'vitest';
import { endpointOf, sharedAddresses } from './server-addresses.ts';

it.each([
  ['tls://LIC1.Example.com.:7411', 'lic1.example.com:7411'],
  ['tcp://[2001:DB8:0:0:0:0:0:1]:443', '[2001:db8::1]:443'],
  // A license may have this name, though a URL may not.
  ['tcp://Rack.1:7411', 'rack.1:7411'],
])('the endpoint of %s is %s', (address, endpoint) => {
  expect(endpointOf(address)).toBe(endpoint);
});

it('warns once of servers that share an endpoint, whatever their schemes', () => {
  const servers = [
    { name: 'a', address: 'tls://lic.example.com:7411' },
    { name: 'b', address: 'tls://lic.example.com:7412' },
    { name: 'c', address: 'wss://LIC.example.com:7411' },
  ];
  expect(sharedAddresses(servers)).toEqual([
    expect.stringContaining('servers a, c have the same address, lic.example.com:7411'),
  ]);
});
