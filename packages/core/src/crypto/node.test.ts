import { verify } from 'node:crypto';
import { beforeEach, describe, expect, it, vi } from 'vitest';

vi.mock('node:crypto', async (original) => {
  const crypto = await original<typeof import('node:crypto')>();
  return { ...crypto, verify: vi.fn(crypto.verify) };
});

const message = Uint8Array.of(1);

beforeEach(() => {
  vi.resetModules();
  vi.mocked(verify).mockReset();
});

describe.for(['ed25519Scheme', 'rsaPssScheme'] as const)('the probe of %s', { timeout: 60_000 }, (name) => {
  async function signed() {
    const scheme = (await import('./node.ts'))[name];
    const { privateKeyPem, publicKey } = await scheme.generate();
    const signature = await scheme.sign(privateKeyPem, message);
    return (bytes: Uint8Array) => scheme.verify(publicKey, bytes, signature);
  }

  it('runs only after a failure, and only until it has passed', async () => {
    const verifies = await signed();
    expect(await verifies(message)).toBe(true);
    expect(verify).toHaveBeenCalledTimes(1);

    expect([await verifies(Uint8Array.of(2)), await verifies(Uint8Array.of(3))]).toEqual([false, false]);
    expect(verify).toHaveBeenCalledTimes(4);
  });

  it('detects an OpenSSL that rejects every signature without an error', async () => {
    const verifies = await signed();
    vi.mocked(verify).mockImplementation(() => false);
    await expect(verifies(message)).rejects.toMatchObject({ code: 'CRYPTO_UNSUPPORTED' });
  });
});
