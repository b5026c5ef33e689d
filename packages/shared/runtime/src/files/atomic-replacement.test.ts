import { expect, it } from 'vitest';
import { replaceAtomically } from './atomic-replacement.ts';

/** The calls of a replacement on a disk without a draft, where the call `failing` throws. */
async function callsOf(failing?: string, options = {}): Promise<string> {
  const calls: string[] = [];
  const call = async (name: string): Promise<void> => {
    calls.push(name);
    if (name === failing) throw new Error(name);
    if (name === 'remove') throw Object.assign(new Error(name), { code: 'ENOENT' });
  };
  const file = { sync: () => call('sync'), close: () => call('close') };
  const disk = {
    open: (_: string, mode: string) => call(mode).then(() => file),
    rename: () => call('rename'),
    remove: () => call('remove'),
    syncFolder: () => call('syncFolder'),
  };
  const names = { path: 'd/file', draft: 'd/draft', directory: 'd', ...options };
  await replaceAtomically(disk, names, () => call('write')).catch(({ message }) => calls.push(`throws:${message}`));
  return calls.join(' ');
}

it('syncs the draft before the rename, and the directory after it', async () => {
  expect(await callsOf()).toBe('remove create write sync close rename syncFolder');
  expect(await callsOf(undefined, { reusesDraft: true, directory: undefined })).toBe('replace write sync close rename');
});

it.each([
  ['remove', 'remove'],
  ['create', 'remove create'],
  ['write', 'remove create write close remove'],
  ['sync', 'remove create write sync close remove'],
  ['close', 'remove create write sync close remove'],
  ['rename', 'remove create write sync close rename remove'],
  ['syncFolder', 'remove create write sync close rename syncFolder'],
])('throws the error of %s, and removes only a draft of its own', async (failing, calls) => {
  expect(await callsOf(failing)).toBe(`${calls} throws:${failing}`);
});
