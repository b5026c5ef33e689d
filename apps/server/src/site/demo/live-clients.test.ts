import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { LiveClients } from './live-clients.ts';

/** The clients that are open, and a function that grants each checkout in flight. */
const { open, inFlight } = vi.hoisted(() => ({ open: new Set<object>(), inFlight: new Set<() => void>() }));

vi.mock('@lic/client', () => ({
  createClient() {
    const client = {
      checkout: () => new Promise((resolve) => inFlight.add(() => resolve({ active() {} }))),
      close: async () => void open.delete(client),
    };
    open.add(client);
    return client;
  },
}));
vi.mock('../../remote/server-list.ts', () => ({ transportsWith: () => [] }));
vi.mock('./demands.ts', () => ({ randomJob: () => job }));

const job = { user: 'ann', host: 'ws-1', project: 'atlas', feature: 'compare', count: 1, waitMs: 0 };
const demand = { feature: 'compare', users: [], holders: 1, load: 1, counts: [1], isFixed: false };

async function grantCheckouts(): Promise<void> {
  for (const grant of inFlight) grant();
  inFlight.clear();
  await vi.advanceTimersByTimeAsync(0);
}

beforeEach(() => void vi.useFakeTimers());
afterEach(() => {
  vi.useRealTimers();
  open.clear();
  inFlight.clear();
});

// A client that stayed open kept `lic triad --demo` alive after its servers had stopped.
it.each([
  ['a job of the history', 0],
  ['a single attempt', 1],
  ['a job that replaces another', 4],
])('closes the client of %s whose checkout is in flight, and opens no more', async (_, answered) => {
  const clients = new LiveClients({ vendorKey: '', running: [{ job, demand, entropy: new Uint8Array() }] }, []);
  void clients.start().then(() => clients.keepBusy({ changesJobs: true }));
  for (let done = 0; done < answered; done++) await grantCheckouts();
  await vi.runOnlyPendingTimersAsync();
  expect(inFlight.size).toBe(1);
  await clients.close();
  await grantCheckouts();
  expect([open.size, vi.getTimerCount()]).toEqual([0, 0]);
});
