import { join } from 'node:path';
import type { FileSystem } from '@lic/interfaces';
import { checkedName, isStorageName } from '../names.ts';
import { unlessMissing } from './files.ts';

/** The paths in a storage's directory. */
export function layoutOf(root: string) {
  return {
    state: join(root, 'storage.json'),
    anchors: join(root, 'anchors'),
    documents: join(root, 'documents'),
    requests: join(root, 'requests'),
    customers: join(root, 'customers'),
  };
}

/** The paths of one customer. Customers are grouped by their labels' first two characters, so no directory is huge. */
export function customerLayoutOf(root: string, label: string) {
  const home = join(layoutOf(root).customers, checkedName(label).slice(0, 2), label);
  return { home, log: join(home, 'log'), documents: join(home, 'documents'), usage: join(home, 'usage') };
}

/** The labels of the customers that have a directory. */
export async function* labelsIn(fileSystem: FileSystem, root: string): AsyncGenerator<string> {
  const { customers } = layoutOf(root);
  const groups = (await unlessMissing(fileSystem.list(customers))) ?? [];
  for (const group of groups.filter((name) => name.length <= 2)) {
    const names = await fileSystem.list(join(customers, group));
    yield* names.filter(isStorageName);
  }
}
