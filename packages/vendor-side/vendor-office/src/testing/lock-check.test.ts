import { AsyncResource } from 'node:async_hooks';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { expect, it, vi } from 'vitest';
import { Office } from '../office/office.ts';
import { folders } from '../store/documents.ts';
import { withLockCheck } from './lock-check.ts';

it("allows a write of a customer's document only to the task that holds that customer's lock", async () => {
  await using directory = await TemporaryDirectory.make();
  const report = vi.fn<(error: Error) => void>();
  const store = withLockCheck((await Office.create(directory.path, { vendor: 'vendor' })).store, report);
  const write = () => store.write(`${folders.moves}/acme.json`, '{}');
  const expectRefused = (call: Promise<void>) => expect(call).rejects.toThrow("without its customer's lock");

  await store.exclusively(write, 'Acme');
  await store.exclusively(() => store.exclusively(write), 'acme');
  await expectRefused(write());
  await expectRefused(store.exclusively(write));
  await expectRefused(store.exclusively(write, 'other'));

  const writeAsOtherTask = AsyncResource.bind(write);
  await expectRefused(store.exclusively(writeAsOtherTask, 'acme'));
  const writeAfterRelease = await store.exclusively(async () => AsyncResource.bind(write), 'acme');
  await expectRefused(writeAfterRelease());
  expect(report).toHaveBeenCalledTimes(5);
});
