import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { asDaemon } from '@lic/support/daemon';
import { RunningProcess } from '@lic/support/lic-process';
import type { NetworkLab } from '@lic/support/network-lab';
import { sharedMs } from '@lic/support/process-usage';
import { labProgram } from '@lic/support/repository';
import { until } from '@lic/support/waiting';
import type { ClientPlan } from './client-plan.ts';
import type { Note } from './note.ts';

/** More calls than one client process ever makes. */
const callsPerProcess = 1_000_000;
const program = labProgram('fault-lab', 'client');

/** Options of {@link ClientHosts}. */
export interface ClientHostsParts
  extends Pick<ClientPlan, 'servers' | 'vendorKey' | 'features' | 'clients' | 'workload' | 'writes'> {
  readonly lab?: NetworkLab;
  /** The client hosts in the network lab. */
  readonly names: readonly string[];
  readonly seed: number;
  /** The directory for the notes. */
  readonly directory: string;
  /** Node options for the client processes. */
  readonly node?: readonly string[];
}

interface ClientProcess {
  readonly plan: ClientPlan;
  readonly process: RunningProcess;
  killedMs: number | undefined;
}

/**
 * Client hosts. Each runs several products in one process, which can be killed, paused and restarted like a machine.
 */
export class ClientHosts implements AsyncDisposable {
  readonly #parts: ClientHostsParts;
  readonly #processes: ClientProcess[] = [];
  readonly #current = new Map<string, ClientProcess>();

  constructor(parts: ClientHostsParts) {
    this.#parts = parts;
  }

  get names(): readonly string[] {
    return this.#parts.names;
  }

  /** Starts a process with new products on the host. */
  start(host: string): void {
    const { lab, directory, seed, node = [], servers, vendorKey, features, clients, workload, writes } = this.#parts;
    const name = `${host}.${this.#processes.length + 1}`;
    const plan: ClientPlan = {
      name,
      clients,
      workload,
      writes,
      seed: `${seed}/${name}`,
      firstCall: this.#processes.length * callsPerProcess + 1,
      servers,
      vendorKey,
      features,
      notes: join(directory, `${name}.notes`),
    };
    const enter = lab?.host(host).enter ?? [];
    const command = asDaemon([...enter, process.execPath, ...node, program, JSON.stringify(plan)]);
    const current: ClientProcess = { plan, process: new RunningProcess(...command), killedMs: undefined };
    this.#processes.push(current);
    this.#current.set(host, current);
  }

  async kill(host: string): Promise<void> {
    const current = this.#current.get(host) as ClientProcess;
    current.killedMs = sharedMs();
    await current.process.stop('SIGKILL');
  }

  /** Returns a function that resumes the process. */
  pause(host: string): () => void {
    const { process: running } = this.#current.get(host) as ClientProcess;
    running.signal('SIGSTOP');
    return () => running.signal('SIGCONT');
  }

  /** The process id of a client host's newest process. */
  pidOf(host: string): number {
    return (this.#current.get(host) as ClientProcess).process.pid;
  }

  /** The notes file of a client host's newest process. */
  fileOf(host: string): string {
    return (this.#current.get(host) as ClientProcess).plan.notes;
  }

  /** Makes all products check in their seats and close their clients. Throws if one has not ended within `boundMs`. */
  async close(boundMs: number): Promise<void> {
    const processes = [...this.#current.values()];
    for (const { process: running } of processes) process.kill(running.pid, 'SIGTERM');
    const areClosed = async () => processes.every(({ process: running }) => !running.isRunning) || undefined;
    await until('all clients are closed', areClosed, { boundMs });
    for (const { process: running, plan } of processes)
      if (running.lines.length > 0) throw new Error(`${plan.name} printed:\n${running.lines.join('\n')}`);
  }

  /** All notes, in real-time order. */
  notes(): readonly Note[] {
    return this.#processes.flatMap(notesOf).toSorted((a, b) => a.atMs - b.atMs);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const { process: running } of this.#processes) await running[Symbol.asyncDispose]();
  }
}

function notesOf({ plan, killedMs }: ClientProcess): readonly Note[] {
  const text = existsSync(plan.notes) ? readFileSync(plan.notes, 'utf8') : '';
  // A process that is running or was killed may have written only part of the last line.
  const notes = text
    .split('\n')
    .slice(0, -1)
    .map((line) => JSON.parse(line) as Note);
  if (killedMs === undefined) return notes;
  // The process may have written a note just before the signal reached it.
  const atMs = notes.reduce((latest, note) => Math.max(latest, note.atMs), killedMs);
  const clients = Array.from({ length: plan.clients }, (_, at) => `${plan.name}/${at + 1}`);
  return [...notes, ...clients.map((client): Note => ({ atMs, kind: 'died', client }))];
}
