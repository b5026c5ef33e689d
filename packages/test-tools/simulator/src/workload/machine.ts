import { createHash } from 'node:crypto';
import type { Processes } from '@lic/interfaces';
import type { VirtualRuntime } from '@lic/testkit';

/** Called when a client looks up another process of its machine, because a server has asked about it. */
type LookupObserver = (process: VirtualRuntime) => void;

/** A machine's process table. It is honest: a killed process has ended, and a paused or cut-off one has not. */
export class Machine {
  readonly name: string;
  readonly #value: string;
  readonly #onLookup: LookupObserver;
  /** The id of a process is its index plus one. */
  readonly #processes: VirtualRuntime[] = [];

  constructor(name: string, onLookup: LookupObserver) {
    this.name = name;
    this.#value = createHash('sha256').update(name).digest('base64url');
    this.#onLookup = onLookup;
  }

  /** Gives a new process its id, and returns its view of the machine. */
  add(process: VirtualRuntime): Processes {
    const id = this.#processes.push(process);
    return { self: () => ({ machine: this.#value, id }), hasEnded: (other) => this.#hasEnded(other) };
  }

  #hasEnded(id: number): boolean {
    const process = this.#processes[id - 1];
    if (process === undefined) throw new Error(`A server has asked ${this.name} about the foreign process ${id}.`);
    this.#onLookup(process);
    return !process.isAlive;
  }
}
