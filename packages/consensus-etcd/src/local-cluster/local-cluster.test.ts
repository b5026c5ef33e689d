import { runtime } from '@lic/runtime';
import { afterEach, expect, it, vi } from 'vitest';
import { startLocalCluster } from './local-cluster.ts';

afterEach(() => vi.unstubAllEnvs());

it('fails immediately if etcd is missing, and says how to install it', async () => {
  vi.stubEnv('PATH', '/nowhere');

  await expect(startLocalCluster({ runtime })).rejects.toMatchObject({
    code: 'ETCD_MISSING',
    message: expect.stringContaining('etcd-server'),
  });
});
