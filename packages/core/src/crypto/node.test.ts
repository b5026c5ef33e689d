import crypto from 'node:crypto';
import { syncBuiltinESMExports } from 'node:module';
import { afterEach, describe, expect, it, vi } from 'vitest';

const message = Uint8Array.of(1);

// Test files share their modules, so each test loads its own copy, and none is mocked.
let copies = 0;
const freshCopy = (): Promise<typeof import('./node.ts')> => import(/* @vite-ignore */ `./node.ts?copy=${++copies}`);

function spyOnVerify() {
  const verify = vi.spyOn(crypto, 'verify');
  syncBuiltinESMExports();
  return verify;
}

afterEach(() => {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
});

describe.for(['ed25519Scheme', 'rsaPssScheme'] as const)('the probe of %s', { timeout: 60_000 }, (name) => {
  async function signed() {
    const scheme = (await freshCopy())[name];
    const { privateKeyPem, publicKey } = await scheme.generate();
    const signature = await scheme.sign(privateKeyPem, message);
    return (bytes: Uint8Array) => scheme.verify(publicKey, bytes, signature);
  }

  it('runs only after a failure, and only until it has passed', async () => {
    const verify = spyOnVerify();
    const verifies = await signed();
    expect(await verifies(message)).toBe(true);
    expect(verify).toHaveBeenCalledTimes(1);

    expect([await verifies(Uint8Array.of(2)), await verifies(Uint8Array.of(3))]).toEqual([false, false]);
    expect(verify).toHaveBeenCalledTimes(4);
  });

  it('detects an OpenSSL that rejects every signature without an error', async () => {
    spyOnVerify().mockImplementation(() => false);
    const verifies = await signed();
    await expect(verifies(message)).rejects.toMatchObject({ code: 'CRYPTO_UNSUPPORTED' });
  });
});
