import { isIP } from 'node:net';
import { generatedInput } from '@lic/testkit';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { forwardedFor } from './forwarded-for.ts';
import { canonicalIp } from './ip-address.ts';

const input = generatedInput(process.env, 100);
const trusted = new Set(['10.0.0.1', '2001:db8::1']);

it.each([
  ['192.0.2.7:51000', '192.0.2.7'],
  ['[2001:DB8:0::7]:51000', '2001:db8::7'],
  ['fe80::7%eth0', 'fe80::7'],
  ['::ffff:192.0.2.7,\t::FFFF:a00:1', '192.0.2.7'],
  ['10.0.0.1', '10.0.0.1'],
  ['192.0.2.7, unknown, 10.0.0.1', '10.0.0.1'],
  ['192.0.2.7, unix:', undefined],
  ['192.0.2.7,', undefined],
  ['0300.0.2.7', undefined],
  ['', undefined],
])('the client of %j is %s', (header, client) => {
  expect(forwardedFor(header, trusted)).toBe(client);
});

it('nothing that a client sends changes the address that the first proxy has added', () => {
  const claims = fc.array(fc.oneof(fc.string(), fc.ipV4(), fc.constantFrom(...trusted, '[', '"')));
  const clients = fc.oneof(fc.ipV4(), fc.ipV6()).filter((address) => !trusted.has(canonicalIp(address) ?? ''));
  fc.assert(
    fc.property(claims, clients, fc.array(fc.constantFrom(...trusted)), (claimed, client, proxies) => {
      expect(forwardedFor([...claimed, client, ...proxies].join(', '), trusted)).toBe(canonicalIp(client));
    }),
    input,
  );
});

it('any text gives an address in its one spelling, or none', () => {
  const parts = fc.array(fc.oneof(fc.ipV4Extended(), fc.ipV6(), fc.constantFrom(...'[]:%, '), fc.string()), {
    maxLength: 3,
  });
  fc.assert(
    fc.property(parts, (texts) => {
      const client = forwardedFor(texts.join(''), trusted) ?? '::1';
      expect([isIP(client) > 0, canonicalIp(client)]).toEqual([true, client]);
    }),
    input,
  );
});
