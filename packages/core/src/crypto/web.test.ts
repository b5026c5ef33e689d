import { afterEach, describe, expect, it, vi } from 'vitest';
import * as node from './node.ts';
import { publicKeyToPem } from './public-key.ts';
import { schemeForPrivateKey, verifySignature } from './signature.ts';
import * as web from './web.ts';

const message = Uint8Array.of(1);
const { privateKeyPem, publicKey } = await node.ed25519Scheme.generate(new Uint8Array(32).fill(9));
const signature = await node.ed25519Scheme.sign(privateKeyPem, message);

afterEach(() => {
  vi.unstubAllGlobals();
  vi.restoreAllMocks();
});

describe('a browser without the required Web Crypto support', () => {
  it('reports that, instead of rejecting a valid signature', async () => {
    vi.stubGlobal('crypto', {
      subtle: { importKey: () => Promise.reject(new DOMException('no', 'NotSupportedError')) },
    });
    await expect(web.ed25519Scheme.verify(publicKey, message, signature)).rejects.toMatchObject({
      code: 'CRYPTO_UNSUPPORTED',
      message: expect.stringContaining('expected Web Crypto with Ed25519'),
    });
  });

  it('reports that from verifySignature, which returns false after any other error', async () => {
    // In Node, `#crypto` resolves to node.ts.
    vi.spyOn(node.ed25519Scheme, 'verify').mockImplementation(web.ed25519Scheme.verify);
    vi.stubGlobal('crypto', {});
    await expect(verifySignature('Ed25519', publicKeyToPem(publicKey), message, signature)).rejects.toMatchObject({
      code: 'CRYPTO_UNSUPPORTED',
    });
  });

  it('reports that for a private key too', async () => {
    const refuse = () => Promise.reject(new DOMException('no', 'NotSupportedError'));
    vi.stubGlobal('crypto', { subtle: { importKey: refuse, generateKey: refuse } });
    const attempts = [web.ed25519Scheme.sign(privateKeyPem, message), web.ed25519Scheme.generate()];
    for (const attempt of attempts) await expect(attempt).rejects.toMatchObject({ code: 'CRYPTO_UNSUPPORTED' });
  });

  it('reports that for a private key, though the other algorithm calls it invalid', async () => {
    vi.spyOn(node.ed25519Scheme, 'publicKeyOf').mockImplementation(web.ed25519Scheme.publicKeyOf);
    vi.stubGlobal('crypto', {});
    await expect(schemeForPrivateKey(privateKeyPem)).rejects.toMatchObject({ code: 'CRYPTO_UNSUPPORTED' });
  });

  it.each([
    ['no crypto at all', undefined],
    ['no secure context', {}],
  ])('reports it: %s', async (_, crypto) => {
    vi.stubGlobal('crypto', crypto);
    await expect(web.rsaPssScheme.generate()).rejects.toMatchObject({ code: 'CRYPTO_UNSUPPORTED' });
    const other = (await node.ed25519Scheme.generate()).publicKey;
    await expect(web.ed25519Scheme.verify(other, message, signature)).rejects.toMatchObject({
      code: 'CRYPTO_UNSUPPORTED',
    });
  });
});

it('a page verifies a string by its UTF-8, and not as an empty message', async () => {
  vi.spyOn(node.ed25519Scheme, 'verify').mockImplementation(web.ed25519Scheme.verify);
  const pair = await node.ed25519Scheme.generate();
  const isValid = async (signed: string) => {
    const bytes = await node.ed25519Scheme.sign(pair.privateKeyPem, new TextEncoder().encode(signed));
    return verifySignature('Ed25519', publicKeyToPem(pair.publicKey), 'Köln', bytes);
  };
  expect([await isValid('Köln'), await isValid('')]).toEqual([true, false]);
});

it('a page has no HMAC, so that its bundle stays small', () => {
  expect(() => web.hmacSha256('key', 'text')).toThrow(expect.objectContaining({ code: 'CRYPTO_UNSUPPORTED' }));
});
