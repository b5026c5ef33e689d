import type { LogEntry } from '@lic/interfaces';
import { expect, it } from 'vitest';
import type { Operation } from './shared-store.ts';
import { TenureLog } from './tenure-log.ts';

const entry = (index: number): LogEntry => ({ index, term: 1, kind: 'command', data: Buffer.from(`command ${index}`) });

it('saves the entries after a gap, and then replaces them with the amendment in one write', async () => {
  const written: Operation[] = [];
  const mark = { label: 'acme', term: 1, token: 'token', lastIndex: 3 };
  const write = async (operation: Operation) => void written.push(operation);
  const writer = { mark, write, confirm: async () => {} };
  const contents = { snapshot: undefined, entries: [entry(1), entry(3)] };
  const loaded = { ...mark, contents, record: undefined, documents: new Map(), files: new Map() };
  const { keptAt } = await new TenureLog(writer, loaded, async () => loaded).salvage(async () => [entry(2).data]);
  expect(keptAt).toContain('log.damaged-');
  expect(written).toMatchObject([
    { kind: 'writeDocument', contents: Buffer.from('{"index":3,"term":1,"command":"command 3"}\n') },
    { kind: 'cutLog', lastIndex: 1, entries: [entry(2)] },
  ]);
});
