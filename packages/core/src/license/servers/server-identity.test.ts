import { describe, expect, it } from 'vitest';
import { parseLicense } from '../parse-license.ts';
import { sampleLicense, sampleTerms, sampleVendor } from '../sample-license.test.data.ts';
import { hostBindingOf } from './host-binding.ts';
import { checkServerIdentity } from './server-identity.ts';

const { servers } = sampleTerms();
const bound = servers.map((server) => (server.rank === 2 ? { ...server, hostId: 'machine:2' } : server));
const license = parseLicense(await sampleLicense({ servers: bound }));
const keyOf = (rank: number): string => servers[rank - 1]?.key ?? '';

describe('checkServerIdentity', () => {
  it('finds the server by its key, and compares the host id only where the license has one', () => {
    expect(checkServerIdentity(license, { publicKey: keyOf(1), hostId: 'whatever' }).name).toBe('primary');
    expect(checkServerIdentity(license, { publicKey: keyOf(3) }).rank).toBe(3);
    expect(checkServerIdentity(license, { publicKey: keyOf(2), hostId: 'machine:2' }).rank).toBe(2);
  });

  it('refuses a key that is not in the license, naming both sides', () => {
    const publicKey = sampleVendor.publicKey;
    expect(() => checkServerIdentity(license, { publicKey, hostId: 'machine:2' })).toThrow(
      expect.objectContaining({
        code: 'NOT_IN_LICENSE',
        message: expect.stringMatching(`${publicKey}.*${keyOf(1)}.*${keyOf(3)}`),
        details: { publicKey, keys: [1, 2, 3].map(keyOf) },
      }),
    );
  });

  it('refuses a license without servers, and says where it belongs', async () => {
    const standalone = parseLicense(await sampleLicense({ servers: [] }));
    expect(() => checkServerIdentity(standalone, { publicKey: keyOf(1) })).toThrow(
      expect.objectContaining({
        code: 'NOT_IN_LICENSE',
        message: expect.stringContaining('Install it in the product'),
      }),
    );
  });

  it.each([['machine:3'], [undefined]])('refuses host %s where the license binds another', (hostId) => {
    expect(() => checkServerIdentity(license, { publicKey: keyOf(2), hostId })).toThrow(
      expect.objectContaining({
        code: 'HOST_ID_MISMATCH',
        message: expect.stringMatching(`secondary-1 to host machine:2, but this is host ${hostId ?? 'unknown'}\\. `),
        details: { server: 'secondary-1', licensed: 'machine:2', hostId: hostId ?? null },
      }),
    );
  });

  it('compares the facts of the machine with a host id that has several', async () => {
    const hostFacts = { machineId: 'b08dfa6083e7567a1921a715000001fb', disks: ['S3Z9NB0K123456A'] };
    const hostId = hostBindingOf(hostFacts);
    const licensed = parseLicense(await sampleLicense({ servers: servers.map((server) => ({ ...server, hostId })) }));
    const identity = { publicKey: keyOf(1), hostId: 'host:now' };
    expect(checkServerIdentity(licensed, { ...identity, hostFacts }).rank).toBe(1);
    const copied = { ...hostFacts, disks: ['S3Z9NB0K654321B'] };
    expect(() => checkServerIdentity(licensed, { ...identity, hostFacts: copied })).toThrow(
      'this is host host:now (machine same, disks other)',
    );
  });

  it('refuses a copied machine id by its other network interfaces', async () => {
    const hostId = hostBindingOf({ machineId: 'a1', macs: ['3c:fd:fe:00:00:01'] });
    const licensed = parseLicense(await sampleLicense({ servers: servers.map((server) => ({ ...server, hostId })) }));
    const hostFacts = { machineId: 'a1', macs: ['3c:fd:fe:00:00:02'] };
    expect(() => checkServerIdentity(licensed, { publicKey: keyOf(1), hostFacts })).toThrow('cards other');
  });
});
