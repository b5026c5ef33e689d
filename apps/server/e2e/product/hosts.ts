/** Programs that embed the client. Arguments: the program's name, the vendor's key, and a server. */
import assert from 'node:assert/strict';
import cluster from 'node:cluster';
import { once } from 'node:events';
import { closeSync, openSync } from 'node:fs';
import { devNull } from 'node:os';
import { isMainThread, parentPort, Worker } from 'node:worker_threads';
import { type ClientOptions, createClient } from '@lic/client';
import { silentLogger } from '@lic/interfaces';
import { execFileSync } from '@lic/support/children';
import { tcp, tls } from '@lic/transport-tcp';

const [, program = '', ...argv] = process.argv;
const [name = '', vendorKey = '', server = ''] = argv;
const options: ClientOptions = {
  servers: [server],
  transports: [tls(), tcp()],
  vendorKey,
  identity: { user: 'ann', host: 'here' },
  controlWaitMs: 60_000,
};
const client = createClient(options);
const wait = 60_000;

const say = (line: string): void => void process.stdout.write(`${line}\n`);
const takeAndReturn = (): Promise<void> => client.withLicense('compare', () => say('granted'), { wait });

function takeAllDescriptors(): number[] {
  const taken: number[] = [];
  try {
    for (;;) taken.push(openSync(devNull, 'r'));
  } catch {
    return taken;
  }
}

const programs: Readonly<Record<string, () => Promise<unknown>>> = {
  plain: takeAndReturn,

  async terminatedWorker() {
    if (!isMainThread) return parentPort?.postMessage((await client.checkout('compare')).id);
    const worker = new Worker(program, { argv });
    await once(worker, 'message');
    await worker.terminate();
    await takeAndReturn();
  },

  async cluster() {
    if (cluster.isWorker) return takeAndReturn().then(() => cluster.worker?.disconnect());
    await using grant = await client.checkout('compare');
    await Promise.all([cluster.fork(), cluster.fork()].map((worker) => once(worker, 'exit')));
    return assert(grant.holds);
  },

  async parent() {
    await using _ = await client.checkout('compare');
    // Descriptors 0 to 2 are the child's own.
    const list = execFileSync('find', ['/proc/self/fd', '-lname', 'socket:*', '!', '-name', '[012]'], {
      encoding: 'utf8',
    });
    say(`sockets: ${list.split('\n').length - 1}`);
  },

  async blockingListener() {
    const [first, second] = [await client.checkout('compare'), await client.checkout('compare')];
    const { signal } = second;
    first.on('ended', () => {
      while (!signal.aborted) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 50);
    });
    const isTold = new Promise((resolve) => second.on('resumed', resolve).on('ended', resolve));
    await first.checkin();
    await isTold;
    await takeAndReturn();
    await client.close();
  },

  async exitingListener() {
    const [first] = [await client.checkout('compare'), await client.checkout('compare')];
    await first.on('ended', () => process.exit(7)).checkin();
  },

  async exitingInQueue() {
    await client.checkout('compare', { count: 2 });
    await client.checkout('compare', { wait, onQueued: () => process.exit(7) });
  },

  async savingAtExit() {
    const grant = await client.checkout('compare');
    process.prependListener('exit', () => say(`holds: ${grant.holds}`));
    process.exit(7);
  },

  async withoutDescriptors() {
    const taken = takeAllDescriptors();
    const debug = (_: string, fields?: object): void => {
      for (const descriptor of taken.splice(0)) closeSync(descriptor);
      if (JSON.stringify(fields).includes('EMFILE')) say('EMFILE');
    };
    await createClient({ ...options, logger: { ...silentLogger, debug } }).withLicense('compare', () => say('granted'));
  },

  async silentServer() {
    const grants = await Promise.all(Array.from({ length: 10 }, () => client.checkout('compare')));
    for (const resource of [...grants, client]) await resource[Symbol.asyncDispose]();
    // Sockets are released at the end of an iteration of the event loop.
    for (let turn = 0; turn < 5; turn++) await new Promise(setImmediate);
    say(
      `waits for: ${process
        .getActiveResourcesInfo()
        .filter((kind) => /TCP|Timeout/.test(kind))
        .join()}`,
    );
  },
};

await programs[name]?.();
