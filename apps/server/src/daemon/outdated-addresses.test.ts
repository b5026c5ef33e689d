import { expect, it } from 'vitest';
import { outdatedAddressNotices } from './outdated-addresses.ts';

const dead = { name: 'primary', key: 'dead', address: 'tls://lic1:7411' };
const successor = { name: 'primary', key: 'new', address: 'tls://lic4:7511' };

const noticesFor = (addresses: readonly string[], inForce = successor) =>
  outdatedAddressNotices({
    configured: [{ name: 'primary', addresses }],
    inForce: [inForce],
    earlier: [dead],
    path: '/etc/lic/config.yaml',
  });

it('names the edit for an entry that still leads to the replaced machine', () => {
  expect(noticesFor(['tls://lic1:7411', 'wss://lic1:7412'])).toMatchObject([
    {
      id: 'ADDRESS_OUTDATED/primary',
      text: 'This server still advertises lic1:7411 as the address of primary, but primary has moved to a new machine at lic4:7511.',
      advice: expect.stringContaining(
        '/etc/lic/config.yaml, set `addresses: [tls://lic4:7511, wss://lic4:7512]` for primary',
      ),
    },
  ]);
});

it('quotes an IPv6 address for YAML', () => {
  const [found] = noticesFor(['tls://lic1:7411'], { ...successor, address: 'tls://[fd00::4]:7411' });
  expect(found?.advice).toContain('["tls://[fd00::4]:7411"]');
});

it('says nothing of an edited entry, a deliberate override, a reused address, or a server that was not replaced', () => {
  expect(noticesFor(['tls://lic4:7511'])).toEqual([]);
  expect(noticesFor(['tls://gateway:7411'])).toEqual([]);
  expect(noticesFor(['tls://lic1:7411'], { ...successor, address: dead.address })).toEqual([]);
  expect(noticesFor(['tls://lic1:7411'], { ...successor, key: dead.key })).toEqual([]);
});
