import { expect, test, vi } from 'vitest';
import { servedProduct } from '../testing/product.ts';
import { withLicenseOf } from './with-license.ts';

test('an abort between the grant and the start runs nothing, and frees the seat', async () => {
  const { client, runtime, triad, run } = await servedProduct();
  const abort = new AbortController();
  const checkout = (feature: string) => client.checkout(feature).finally(() => abort.abort(new Error('hung up')));
  const operation = vi.fn();
  const call = withLicenseOf({ runtime, checkout })('compare', operation, { signal: abort.signal });
  await expect(run(call)).rejects.toThrow('hung up');
  expect(operation).not.toHaveBeenCalled();
  expect([...triad.ledger.grants()]).toEqual([]);
});
