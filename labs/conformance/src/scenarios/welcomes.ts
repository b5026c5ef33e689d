import { canonicalize, ed25519Scheme, joinLicenses, parseLicense, sha256Hex } from '@lic/core';
import { encodeBase64url } from '@lic/core/internal';
import { type FakeServerOptions, vendor } from '@lic/support/fake-server';
import { expectEqual, expectError, expectFields, expectThat } from '../runner/expectations.ts';
import type { Player } from '../runner/player.ts';
import type { Scenario } from '../runner/scenario.ts';
import { listen, tlsTerminator } from '../servers/listener.ts';
import type { TlsFake } from '../servers/tls-fake.ts';
import { rsaKey, strangersKey } from '../servers/vendor-keys.ts';
import { borrowFile, compare, features, merge } from './terms.ts';

/** Throws unless the client refuses the server without sending it anything but hellos. */
async function expectDistrust(player: Player, server: TlsFake, what: string): Promise<void> {
  await expectError(player.checkout(server, 'compare'), 'SERVER_NOT_TRUSTED', what);
  const others = server.heard.filter(({ t }) => t !== 'hello');
  expectEqual('the requests to a server that is not trusted', others, []);
}

async function expectEachDistrusted(player: Player, cases: Record<string, Partial<FakeServerOptions>>): Promise<void> {
  for (const [what, options] of Object.entries(cases))
    await expectDistrust(player, await player.fake({ features, ...options }), what);
}

/** How a client decides whether a server belongs to the licensee. */
export const welcomeScenarios: readonly Scenario[] = [
  {
    name: 'a welcome must be signed for this connection and this certificate',
    play: (player) =>
      expectEachDistrusted(player, {
        'the nonce of another connection': { welcome: { nonce: 'A'.repeat(43) } },
        'a field that was changed after signing': { forges: { term: 2 } },
        'a field that was added after signing': { forges: { unknown: true } },
        'a signature of zeros': { forges: { signature: 'A'.repeat(86) } },
        'another certificate': { welcome: { certificateSha256: 'f'.repeat(64) } },
        'no certificate': { welcome: { certificateSha256: undefined } },
      }),
  },
  {
    name: "a server needs a license of the vendor that names the server's key",
    play: (player) =>
      expectEachDistrusted(player, {
        'a license by another signer': { privateKeyPem: strangersKey.privateKeyPem },
        'a license for another server': {
          servers: [{ rank: 1, name: 'primary', address: 'tls://lic1.example.com:7411', key: strangersKey.publicKey }],
        },
        'no license': { forges: { license: undefined } },
        'a license with another hash': { welcome: { licenseHash: 'f'.repeat(64) } },
      }),
  },
  {
    name: 'a server whose welcome lacks "bookings" is refused as too old',
    async play(player) {
      const server = await player.fake({ features, welcome: { bookings: undefined } });
      const { message } = await expectError(player.checkout(server, 'compare'), 'PROTOCOL_UNSUPPORTED');
      expectThat(/too old .* upgrade it/.test(message), `The advice is wrong: ${message}`);
      const requests = server.heard.filter(({ t }) => t !== 'hello');
      expectEqual('the requests to a server that is too old', requests, []);
    },
  },
  {
    name: 'an edited license is refused',
    async play(player) {
      const raised = await player.fake({ features });
      raised.license = raised.license.replace('"count": 5', '"count": 500');
      await expectDistrust(player, raised, 'a raised count');
      // Parsers keep either the first or the last of two equal keys.
      for (const twice of ['"count": 500, "count": 5', '"count": 5, "count": 500']) {
        const server = await player.fake({ features });
        server.options = { features, forges: { license: server.license.replace('"count": 5', twice) } };
        await expectDistrust(player, server, twice);
      }
      const doubled = await player.fake({ features });
      doubled.license = joinLicenses([doubled.license, doubled.license]);
      await expectDistrust(player, doubled, 'one license twice');
      const extended = await player.fake({ features });
      const addOn = await extended.sign({ id: 'OWN-1', features, privateKeyPem: strangersKey.privateKeyPem });
      extended.license = joinLicenses([extended.license, addOn]);
      await expectDistrust(player, extended, 'an add-on by another signer');
    },
  },
  {
    name: 'a license with a term that the client does not know is refused',
    async play(player) {
      const server = await player.fake({ features });
      const { signature, ...terms } = parseLicense(server.license);
      const { alg, keyId } = signature;
      const unsigned = { ...terms, features: [{ ...compare, expiresOn: '2020-12-31' }], signature: { alg, keyId } };
      const value = await ed25519Scheme.sign(vendor.privateKeyPem, Buffer.from(canonicalize(unsigned)));
      const license = canonicalize({ ...unsigned, signature: { alg, keyId, value: encodeBase64url(value) } });
      server.options = { features, welcome: { licenseHash: sha256Hex(license) }, forges: { license } };
      await expectDistrust(player, server, 'a misspelt expiry');
    },
  },
  {
    name: 'a license that was reformatted by a mail program is accepted',
    async play(player) {
      const server = await player.fake({ features, licensee: 'Example GmbH, Köln' });
      server.license = `\ufeff${server.license.replaceAll('\n', '\r\n\r\n').replaceAll('\n  ', '\n\u00a0\t')}`;
      expectFields('the seat', (await player.checkout(server, 'compare')).facts, { licensee: 'Example GmbH, Köln' });
    },
  },
  {
    name: 'the seats of a set of licenses add up, without those that are superseded',
    async play(player) {
      const server = await player.fake({ features });
      const renewal = await server.sign({ id: 'ACME-2', supersedes: ['EVAL-1'], features: [{ ...merge, count: 2 }] });
      const addOn = await server.sign({ id: 'ACME-3', features: [{ ...merge, count: 1 }] });
      server.license = joinLicenses([server.license, renewal, addOn]);
      const product = await player.open(server, { revokedLicenses: ['EVAL-1'] });
      await expectError(product.checkout('compare'), 'NOT_COVERED/FEATURE');
      await expectError(product.checkout('merge', { count: 4 }), 'NOT_COVERED/COUNT');
      await product.checkout('merge', { count: 3 });
    },
  },
  {
    name: 'an edited license with an RSA signature is refused',
    isSlow: true,
    async play(player) {
      const { publicKey, privateKeyPem } = await rsaKey();
      const server = await player.fake({ features, privateKeyPem });
      const target = { addresses: server.addresses, vendorKeys: [publicKey] };
      await player.checkout(target, 'compare');
      server.license = server.license.replace('"count": 5', '"count": 500');
      await expectError(player.checkout(target, 'compare'), 'SERVER_NOT_TRUSTED');
    },
  },
  {
    name: 'revoked licenses and server keys are refused, also in a borrow',
    async play(player) {
      const [leaked, other] = [await player.fake({ features }), await player.fake({ features, id: 'ACME-2' })];
      const borrow = { file: await borrowFile(player, leaked), feature: 'compare' };
      for (const revoked of [{ revokedLicenses: ['OLD-7', 'EVAL-1'] }, { revokedServerKeys: [leaked.key] }]) {
        await expectError(player.checkout(leaked, 'compare', revoked), 'SERVER_NOT_TRUSTED');
        await expectError(player.openBorrow(leaked, { ...borrow, ...revoked }), 'LICENSE_REVOKED');
        await player.checkout(other, 'compare', revoked);
      }
    },
  },
  {
    name: 'a server that is not trusted counts as absent',
    async play(player) {
      const forged = await player.fake({ features, privateKeyPem: strangersKey.privateKeyPem, welcome: { term: 9 } });
      const real = await player.fake({ features: [compare], id: 'ACME-2' });
      const seat = await player.checkout(
        { vendorKeys: real.vendorKeys, addresses: [forged.address, real.address] },
        'compare',
      );
      expectFields('the seat', seat.facts, { licenseId: 'ACME-2' });
    },
  },
  {
    name: 'an error leads with the servers that are not trusted, before one that is down',
    isSlow: true,
    async play(player) {
      const foreign = { features, privateKeyPem: strangersKey.privateKeyPem };
      const [first, second] = [await player.fake(foreign), await player.fake(foreign)];
      const down = await player.fake({ features });
      await down[Symbol.asyncDispose]();
      const target = { vendorKeys: down.vendorKeys, addresses: [down.address, first.address, second.address] };
      const checkout = player.checkout(target, 'compare', { controlWaitMs: 3_000 });
      const { message } = await expectError(checkout, ['NO_SERVER', 'SERVER_NOT_TRUSTED']);
      const placeOf = ({ address }: TlsFake) => message.indexOf(address.replace('tls://', ''));
      const isInOrder = [first, second].every((server) => placeOf(server) >= 0 && placeOf(server) < placeOf(down));
      expectThat(isInOrder, `The servers that responded don't come first: ${message}`);
      expectThat(!message.includes('Check the addresses and the network'), `The network is blamed: ${message}`);
    },
  },
  {
    name: 'a client never connects without TLS, whoever names the address',
    isSlow: true,
    async play(player) {
      let connections = 0;
      await using plain = await listen(() => {
        connections += 1;
      });
      const addresses = [plain.address.replace('tls:', 'tcp:')];
      const control = { rank: 2, name: 'secondary', key: strangersKey.publicKey, addresses };
      const standby = await player.fake({ features, welcome: { state: 'standby', control, servers: [control] } });
      await expectError(player.checkout({ vendorKeys: standby.vendorKeys, addresses }, 'compare'), 'ADDRESS_INVALID');
      await expectError(player.checkout(standby, 'compare', { controlWaitMs: 1_500 }), ['NO_QUORUM', 'NO_SERVER']);
      expectEqual('the number of connections to the tcp:// address', connections, 0);
    },
  },
  {
    name: 'a proxy that ends TLS in front of real servers is refused',
    triad: 'shared',
    features: { solve: { count: 1 } },
    async play(player, { triad, feature }) {
      const gate = await player.gate(triad.addresses[await triad.leader()] ?? '');
      gate.terminator = await tlsTerminator();
      const target = { addresses: [gate.address], vendorKeys: triad.vendorKeys };
      await expectError(player.checkout(target, feature('solve')), 'SERVER_NOT_TRUSTED');
    },
  },
];
