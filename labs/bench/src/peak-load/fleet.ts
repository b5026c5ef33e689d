import { type ChildProcess, fork, spawn } from 'node:child_process';
import { once } from 'node:events';
import { fromChild } from '@lic/support/children';
import { cpuMs } from '@lic/support/process-usage';
import { builtPython, pythonInterpreter } from '@lic/support/python-build';
import { inRepository, labProgram } from '@lic/support/repository';
import { builtModule } from '../build.ts';
import {
  addUp,
  type ClientModules,
  type FleetCommand,
  type FleetEvent,
  type FleetTask,
  type Tally,
} from './messages.ts';

/** With more clients in one process, its event loop becomes the bottleneck. */
const clientsOfProcess = 1_000;
const script = labProgram('bench', 'fleet-process');

/** The client of this commit, or of a built checkout of another one. */
export function clientModules(directory?: string): ClientModules {
  if (directory === undefined) return { client: '@lic/client', tcp: '@lic/transport-tcp', ws: '@lic/transport-ws' };
  return {
    client: builtModule(directory, 'client'),
    tcp: builtModule(directory, 'transport-tcp'),
    ws: builtModule(directory, 'transport-ws', 'node'),
  };
}

/** The languages in which the clients of a fleet can run. */
export const fleetLanguages = ['javascript', 'python'] as const;
export type FleetLanguage = (typeof fleetLanguages)[number];

type StartProcess = () => ChildProcess;

const startJavaScript: StartProcess = () => fork(script, { stdio: 'inherit' });

/** How to start one process with clients in this language. */
export async function starterOf(language: FleetLanguage): Promise<StartProcess> {
  if (language === 'javascript') return startJavaScript;
  const python = await pythonInterpreter();
  const env = { ...process.env, PYTHONPATH: await builtPython() };
  const program = inRepository('labs/bench/holders/holders.py');
  return () => spawn(python, [program], { env, stdio: ['ignore', 'inherit', 'inherit', 'ipc'] });
}

/** Many clients with one seat each, spread over several processes. */
export class Fleet implements Disposable {
  readonly #processes: readonly ChildProcess[];
  /** When all clients of each process had their seats; undefined while some have none. */
  readonly #allSinceMs = new Map<ChildProcess, number>();
  readonly #clients: number;
  #onAll: (() => void) | undefined;

  constructor(clients: number, startProcess = startJavaScript) {
    this.#clients = clients;
    this.#processes = Array.from({ length: Math.ceil(clients / clientsOfProcess) }, () => {
      const child = startProcess();
      child.on('message', (received: FleetEvent) => {
        if (received.event === 'all') this.#record(child, received.have ? received.atMs : undefined);
      });
      return child;
    });
  }

  /** Makes all clients take a first seat, `atOnce` at a time: see {@link allHave}. */
  async connect(
    task: Pick<FleetTask, 'modules' | 'scheme' | 'servers' | 'vendorKey' | 'feature'>,
    atOnce: number,
  ): Promise<void> {
    const share = (of: number, at: number): number => Math.floor((of * at) / this.#processes.length);
    const watching = this.#processes.map((child, at) => {
      const first = share(this.#clients, at);
      const clients = share(this.#clients, at + 1) - first;
      const workers = Math.max(1, share(atOnce, at + 1) - share(atOnce, at));
      return ask(child, { command: 'connect', task: { ...task, first, clients, atOnce: workers } }, 'watching');
    });
    await Promise.all(watching);
  }

  /** Restarts the counts. Each client counts as missing until it reports its seat again. */
  async watch(): Promise<void> {
    this.#allSinceMs.clear();
    await Promise.all(this.#processes.map((child) => ask(child, { command: 'watch' }, 'watching')));
  }

  /** The time at which all clients had a seat. Undefined if that does not happen within `withinMs`. */
  async allHave(withinMs: number): Promise<number | undefined> {
    await new Promise<void>((resolve) => {
      const timer = setTimeout(resolve, withinMs);
      this.#onAll = () => {
        clearTimeout(timer);
        resolve();
      };
      this.#notify();
    });
    this.#onAll = undefined;
    return this.#haveAllSeats ? Math.max(...this.#allSinceMs.values()) : undefined;
  }

  async tally(): Promise<Tally> {
    const received = await Promise.all(this.#processes.map((child) => ask(child, { command: 'tally' }, 'tally')));
    return addUp(received.map(({ tally }) => tally));
  }

  /** CPU time of all clients so far, ms. */
  cpuMs(): number {
    return this.#processes.reduce((total, { pid }) => total + cpuMs(pid ?? 0), 0);
  }

  /** Kills all clients, which send no goodbye. */
  [Symbol.dispose](): void {
    for (const child of this.#processes) child.kill('SIGKILL');
  }

  get #haveAllSeats(): boolean {
    return this.#allSinceMs.size === this.#processes.length;
  }

  #record(child: ChildProcess, sinceMs: number | undefined): void {
    if (sinceMs === undefined) this.#allSinceMs.delete(child);
    else this.#allSinceMs.set(child, sinceMs);
    this.#notify();
  }

  #notify(): void {
    if (this.#haveAllSeats) this.#onAll?.();
  }
}

/** Sends a command to a process, and waits for its reply. */
async function ask<Kind extends FleetEvent['event']>(
  child: ChildProcess,
  command: FleetCommand,
  event: Kind,
): Promise<Extract<FleetEvent, { readonly event: Kind }>> {
  const ended = once(child, 'exit').then(() => {
    throw new Error('a client process has exited');
  });
  const received = new Promise<Extract<FleetEvent, { readonly event: Kind }>>((resolve) => {
    const onMessage = (message: FleetEvent): void => {
      if (message.event !== event) return;
      child.off('message', onMessage);
      resolve(message as Extract<FleetEvent, { readonly event: Kind }>);
    };
    child.on('message', onMessage);
  });
  child.send(command);
  return fromChild(child, `the message ${event}`, Promise.race([received, ended]));
}
