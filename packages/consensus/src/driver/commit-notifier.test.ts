import type { LogEntry } from '@lic/interfaces';
import { createVirtualWorld } from '@lic/testkit';
import { beforeEach, expect, it } from 'vitest';
import type { Append } from '../core/messages.ts';
import { CommitNotifier } from './commit-notifier.ts';

const entry: LogEntry = { index: 8, term: 1, kind: 'command', data: new Uint8Array(1) };

const append = (commit: number, entries: readonly LogEntry[] = []): Append => ({
  type: 'append',
  term: 1,
  prevIndex: 7,
  prevTerm: 1,
  commit,
  probe: false,
  entries: [...entries],
});

const world = createVirtualWorld({ seed: 1 });
let sent: string[];
let notifier: CommitNotifier;
beforeEach(() => {
  sent = [];
  notifier = new CommitNotifier(world.runtime(`server ${world.nowMs}`), (to, message) => {
    sent.push(`${to} ${message.type === 'append' ? message.commit : message.type}`);
  });
});

it('sends the newest commit index if no append has carried it', async () => {
  expect(notifier.holds('b', append(6))).toBe(true);
  expect(notifier.holds('b', append(7))).toBe(true);
  expect(sent).toEqual([]);
  await world.run({ forMs: 10 });
  expect(sent).toEqual(['b 7']);
  expect(notifier.holds('b', append(8))).toBe(true);
  await world.run({ forMs: 10 });
  expect(sent).toEqual(['b 7', 'b 8']);
});

it('sends nothing if an append goes to the same server', async () => {
  notifier.holds('b', append(7));
  notifier.holds('c', append(7));
  expect(notifier.holds('b', append(7, [entry]))).toBe(false);
  await world.run({ forMs: 10 });
  expect(sent).toEqual(['c 7']);
});

it('does not delay a probe, whose reply the leader waits for', () => {
  expect(notifier.holds('b', { ...append(7), probe: true })).toBe(false);
});

it('sends each commit index once', async () => {
  for (const peer of ['b', 'c']) {
    notifier.holds(peer, append(7));
    await world.run({ forMs: 10 });
  }
  expect(sent).toEqual(['b 7', 'c 7']);
});

it('sends nothing after stop', async () => {
  notifier.holds('b', append(7));
  notifier.stop();
  await world.run({ forMs: 10 });
  expect(sent).toEqual([]);
});
