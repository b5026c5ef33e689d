import { notice } from '@lic/protocol';
import { noticeAt } from '@lic/protocol/internal';
import { expect, it } from 'vitest';
import { usersAddresses } from './users-addresses.ts';

it("keeps a configuration's own addresses, but not that of a replaced machine", () => {
  const servers = [
    { name: 'primary', address: 'tls://lic1:7411', addresses: ['tls://gateway:7411', 'wss://gateway:7412'] },
    { name: 'secondary-1', address: 'tls://lic4:7411', addresses: ['tls://lic2:7411'] },
  ];
  const outdated = noticeAt('primary', notice('ADDRESS_OUTDATED', 'It was replaced.', { about: 'secondary-1' }));
  expect(usersAddresses(servers, { noticeDetails: [outdated] })).toEqual(['tls://gateway:7411', 'tls://lic4:7411']);
});
