// Keeps one Vitest worker alive, and runs the tests that `worker.mjs` asks for, with one fault switched on.
import { connect } from 'node:net';
import { performance } from 'node:perf_hooks';
import { createInterface } from 'node:readline';
import { startTests, type Test } from '@vitest/runner';
import { TestRunner, vi } from 'vitest';
import type { Reply, Request } from './worker.mjs';

/** CPU time and idle time. Unlike the clock's time, a busy machine does not stretch it. */
const spentMs = (): number => process.cpuUsage().user / 1000 + performance.eventLoopUtilization().idle;
const killProcessGroup = (): boolean => process.kill(0, 'SIGKILL');

let request: Request;
let reply: Reply;
let deadlineMs = Number.POSITIVE_INFINITY;
let choices = 0;
const reached = new Set<number>();
const takeReached = (): number[] => [...reached].filter((id) => reached.delete(id));
const fail = (cause: unknown): string => (reply.failure ??= String(cause));
const checkDeadline = (): boolean => spentMs() > deadlineMs && killProcessGroup();

/** A test reaches a fault only where the fault would change a value. */
const chooseValue = (id: number, correct: unknown, faulty: unknown): unknown => {
  if (++choices % 100_000 === 0) checkDeadline();
  if ((request.fault !== undefined && request.fault !== id) || Object.is(correct, faulty)) return correct;
  reached.add(id);
  return request.fault === id ? faulty : correct;
};

// biome-ignore lint/style/noDefaultExport: Vitest loads a runner from the default export.
export default class extends TestRunner {
  // Vitest evaluates a setup file again at each import.
  override importFile = (path: string): unknown => super.importFile(path, 'setup');

  override onBeforeRunTask(test: Test): Promise<void> {
    reply.reached.push(...takeReached());
    if (request.tests !== undefined) deadlineMs = spentMs() + 1500 + 5 * (request.tests[test.id] ?? 0);
    if (reply.failure !== undefined) test.mode = 'skip';
    return super.onBeforeRunTask(test);
  }

  override onAfterRunTask({ id, result }: Test): void {
    reply.tests.push({ id, ms: result?.duration ?? 0, reached: takeReached() });
    if (result?.state === 'fail') fail(result.errors?.[0]?.message);
  }

  async onBeforeCollect(): Promise<void> {
    // Vitest's main process needs no reports, and this hook must run only once.
    const hooks = ['onBeforeCollect', 'onCollectStart', 'onCollected', 'onTaskUpdate'];
    for (const hook of hooks) Reflect.set(this, hook, undefined);
    Object.assign(globalThis, { chooseValue });
    setInterval(checkDeadline, 100);
    for (const event of ['uncaughtException', 'unhandledRejection']) process.on(event, fail);
    const socket = connect(`${process.env.TMPDIR}/socket`).on('close', killProcessGroup);
    for await (const line of createInterface(socket)) {
      request = JSON.parse(line) as Request;
      reply = { tests: [], reached: [] };
      deadlineMs = spentMs() + (request.tests === undefined ? 600_000 : 20_000);
      const testIds = request.tests && Object.keys(request.tests);
      const [file] = await startTests([{ filepath: request.file, testIds }], this);
      reply.reached.push(...takeReached());
      if (file?.result?.state === 'fail') fail(file.result.errors?.[0]?.message);
      vi.restoreAllMocks();
      await new Promise(setImmediate);
      deadlineMs = Number.POSITIVE_INFINITY;
      socket.write(`${JSON.stringify(reply)}\n`);
    }
  }
}
