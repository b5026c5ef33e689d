import { canonicalize, ed25519Scheme, licenseHash, parseLicense, sha256Hex, signLicense } from '@lic/core';
import { licenseSetHash } from '@lic/core/internal';
import { type ServerMessage, welcomeText } from '@lic/protocol/internal';
import { type KeyPair, keyPair, nameServers, signFor, vendor } from '../cluster/cluster-license.ts';
import { licenseSets } from './license-sets.ts';
import { licenseWithAllTerms, withUnknownTerms } from './license-terms.ts';
import type { ConversationLine } from './recorder.ts';

type Welcome = Extract<ServerMessage, { t: 'welcome' }>;

/** A welcome, and whether a client that trusts `vendorKey` and sent `nonce` may accept it. */
export interface WelcomeVector {
  readonly name: string;
  readonly vendorKey: string;
  readonly nonce: string;
  readonly isTrusted: boolean;
  readonly welcome: object;
}

/** One valid welcome from a recorded conversation, and valid and invalid variants of it. */
export async function welcomeVectors(lines: readonly ConversationLine[]): Promise<readonly WelcomeVector[]> {
  const welcome = lines
    .flatMap((line) => ('server' in line ? [line.server as ServerMessage] : []))
    .find((message): message is Welcome => message.t === 'welcome');
  if (welcome?.license === undefined) throw new Error('no welcome with a license was recorded');
  const servers = await nameServers(3);
  const [primary] = servers;
  if (primary === undefined) throw new Error('there is no primary');
  const [impostor, otherVendor] = [await keyPair(91), await keyPair(92)];

  const signed = async (changes: Partial<Welcome>, by: KeyPair): Promise<object> => {
    const { signature: _, ...fields } = { ...welcome, ...changes };
    const bytes = await ed25519Scheme.sign(by.privateKeyPem, new TextEncoder().encode(welcomeText(fields)));
    return { ...fields, signature: Buffer.from(bytes).toString('base64url') };
  };
  const vector = (name: string, isTrusted: boolean, said: object, nonce = welcome.nonce): WelcomeVector => ({
    name,
    vendorKey: vendor.publicKey,
    nonce,
    isTrusted,
    welcome: said,
  });
  const strange = { server: { ...welcome.server, key: impostor.publicKey } };
  const license = JSON.parse(welcome.license) as { readonly features: readonly object[] };
  const more = { ...license, features: license.features.map((feature) => ({ ...feature, count: 1_000 })) };
  const { lic: _, id, issuedAt, signature: __, ...terms } = parseLicense(welcome.license);
  const forged = await signLicense({ terms, id, issuedAt, privateKeyPem: otherVendor.privateKeyPem });
  const ofSets = (await licenseSets(servers)).map(async ({ name, isValid, files }) => {
    const hash = licenseSetHash(files.map((text) => licenseHash(parseLicense(text))));
    return vector(name, isValid, await signed({ license: files.join(''), licenseHash: hash }, primary.identity));
  });
  const complete = canonicalize(JSON.parse(await licenseWithAllTerms(servers)));
  const ofTerms = [{ name: 'with every known term', license: complete }, ...(await withUnknownTerms(complete))].map(
    async ({ name, license: text }) =>
      vector(name, text === complete, await signed({ license: text, licenseHash: sha256Hex(text) }, primary.identity)),
  );
  const countTwice = welcome.license.replace('"count":', '"count": 1000, "count":');
  return [
    vector('as it was said', true, welcome),
    vector('with a field that is not known yet', true, await signed({ mood: 'good' } as object, primary.identity)),
    vector('to the hello of another connection', false, welcome, Buffer.alloc(32, 7).toString('base64url')),
    vector('changed after it was signed', false, { ...welcome, state: 'standby' }),
    vector('signed by another key than it names', false, await signed({}, impostor)),
    vector('of a server that the license does not name', false, await signed(strange, impostor)),
    vector('without the license that it names', false, { ...welcome, license: undefined }),
    vector('with a license that was changed', false, { ...welcome, license: JSON.stringify(more) }),
    vector('with a license of another vendor', false, { ...welcome, license: forged }),
    vector('with another license than it names', false, {
      ...welcome,
      license: await signFor(servers, { id: 'other' }),
    }),
    vector('with a license that has a key twice', false, { ...welcome, license: countTwice }),
    ...(await Promise.all(ofTerms)),
    ...(await Promise.all(ofSets)),
  ];
}
