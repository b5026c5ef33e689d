import { silentLogger as logger } from '@lic/interfaces';
import { createVirtualWorld } from '@lic/testkit';
import { AnswerDelay } from '@lic/testkit/internal';
import { expect, it, onTestFinished } from 'vitest';
import { serveRequests } from '../storage/requests.ts';
import { type RunningProcess, sharedInbox, sharedMailboxes } from '../storage/shared/requests.ts';
import type { SharedStore } from '../storage/shared/shared-store.ts';
import { requestErasure, requestTime } from './vendor-requests.ts';

const label = 'a'.repeat(20);
const time = { clock: '', licenseTime: '', pendingLeapMs: null, corrected: [], failed: [] };

/** Processes on shared documents. Those in `serving` answer each request, and note it in `handled`. */
function cluster(processes: readonly RunningProcess[], serving: readonly string[], owner: string | null = null) {
  const world = createVirtualWorld({ seed: 1 });
  const runtime = world.runtime('all');
  const documents = new Map<string, Uint8Array>();
  const store: Pick<SharedStore, 'readDocument' | 'swapDocument'> = {
    readDocument: async ({ name }) => documents.get(name),
    async swapDocument({ name }, expected, contents) {
      if (documents.get(name)?.join() !== expected?.join()) return false;
      if (contents === undefined) documents.delete(name);
      else documents.set(name, contents);
      return true;
    },
  };
  const delay = new AnswerDelay(world, onTestFinished);
  delay.reads(store, 'readDocument');
  delay.writes(store, 'swapDocument');
  const handled: [string, unknown][] = [];
  for (const id of serving) {
    const handle = async (request: unknown) => {
      await delay.wait('write');
      handled.push([id, request]);
      return time;
    };
    serveRequests(sharedInbox(store, { processId: id }), { runtime, logger, handle });
  }
  const row = { label, owner, term: 1, token: 't', lastIndex: 1, silentMs: 0, takenAgoMs: 0, contests: 0 };
  const mailboxes = sharedMailboxes({
    ...store,
    name: 'the store',
    processes: async () => processes,
    describe: async () => [{ ...row, isInUse: true, hasLog: true }],
    close: async () => {},
  });
  async function finish<Value>(promise: Promise<Value>): Promise<Value> {
    await Promise.allSettled([promise, world.run({ forMs: 30_000 })]);
    return promise;
  }
  return { runtime, mailboxes, documents, handled, finish };
}

const alive = (id: string): RunningProcess => ({ id, isReady: true, silentMs: 500 });
const stopped = (id: string): RunningProcess => ({ id, isReady: true, silentMs: 60_000 });

it('resets the clocks of all processes before one of them corrects the customers', async () => {
  const processes = [{ ...alive('unready'), isReady: false }, alive('ready'), stopped('old')];
  const { runtime, mailboxes, documents, handled, finish } = cluster(processes, ['unready', 'ready']);
  const result = await finish(requestTime(mailboxes, { verb: 'timeReset' }, runtime));
  expect(result).toMatchObject({ processes: 2, silentProcesses: 1 });
  expect(handled).toEqual([
    ['unready', { verb: 'clockReset' }],
    ['ready', { verb: 'clockReset' }],
    ['ready', { verb: 'timeReset' }],
  ]);
  expect(documents.size).toBe(0);
});

it("gives the work on a customer to its owner, and queues a second command's request", async () => {
  const { runtime, mailboxes, handled, finish } = cluster([alive('one'), alive('two')], ['one', 'two'], 'two');
  await finish(Promise.all([requestErasure(mailboxes, label, runtime), requestErasure(mailboxes, label, runtime)]));
  expect(handled.map(([id]) => id)).toEqual(['two', 'two']);
});

it('turns to another process if the owner has stopped', async () => {
  const { runtime, mailboxes, handled, finish } = cluster([alive('one'), stopped('two')], ['one'], 'two');
  await finish(requestErasure(mailboxes, label, runtime));
  expect(handled).toEqual([['one', { verb: 'erase', label }]]);
});

it('fails, and withdraws its request, if a process runs but does not take a correction', async () => {
  const { runtime, mailboxes, documents, finish } = cluster([alive('one'), alive('busy')], ['one']);
  await expect(finish(requestTime(mailboxes, { verb: 'timeAccept' }, runtime))).rejects.toThrow(
    'busy did not accept the request',
  );
  expect(documents.size).toBe(0);
});
