import { hostFactHashes } from '@lic/core/internal';
import { expect, it, vi } from 'vitest';
import { explainHost, removableHashes } from './explain-host.ts';

it("marks a dock's card and a USB disk as removable", () => {
  const [builtIn, dock, disk] = ['00:1b:21:00:00:01', '00:1b:21:00:00:02', 'USB12345678'];
  const facts = { machineId: 'a1'.repeat(16), cards: [builtIn, dock], disks: [disk], removable: [dock, disk] };
  const { cards, disks } = hostFactHashes({ cards: [dock], disks: [disk] });
  expect(removableHashes(facts)).toEqual([...cards, ...disks]);
  using write = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  explainHost(facts);
  const text = write.mock.calls.map(([piece]) => piece).join('');
  expect(text.match(/\w+(?= \(removable\))/g)).toEqual([...cards, ...disks]);
  expect(text).toMatch(/network cards +yes .*\ndisks +no: removable /);
});
