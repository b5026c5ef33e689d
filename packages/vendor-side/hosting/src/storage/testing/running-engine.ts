import {
  type Consensus,
  type SharedConsensus,
  type StateMachine,
  sharedIncarnation,
  silentLogger,
} from '@lic/interfaces';
import { runtime as real } from '@lic/runtime';

export const bytesOf = (text: string): Uint8Array => new TextEncoder().encode(text);
export const textOf = (bytes: Uint8Array | undefined): string | undefined => bytes && new TextDecoder().decode(bytes);
export const numbered = (count: number): string[] => Array.from({ length: count }, (_, at) => `command ${at}`);

/** Its state is the list of the applied commands. */
class ListMachine implements StateMachine<number> {
  list: string[] = [];
  /** The commands that were applied, as opposed to restored. */
  applied = 0;

  prepare(): void {}

  apply(_index: number, command: Uint8Array): number {
    this.applied += 1;
    return this.list.push(new TextDecoder().decode(command));
  }

  snapshot(): AsyncIterable<Uint8Array> {
    const list = [...this.list];
    return (async function* () {
      for (const command of list) yield bytesOf(command);
    })();
  }

  async restore(chunks: AsyncIterable<Uint8Array>): Promise<void> {
    for await (const chunk of chunks) this.list.push(new TextDecoder().decode(chunk));
  }

  hash(): string {
    return this.list.join();
  }
}

export interface RunningEngine {
  readonly consensus: Consensus<number>;
  readonly machine: ListMachine;
  readonly record: string | undefined;
  /** The number of timers that the engine has set. */
  timers(): number;
  /** Commits each command by itself. */
  commit(commands: readonly string[]): Promise<void>;
}

/** Starts a server with the key `id` on a log, and resolves once it leads. */
export async function runEngine(shared: SharedConsensus, id = 'key'): Promise<RunningEngine> {
  let timers = 0;
  const runtime = {
    ...real,
    setTimer(delayMs: number, callback: () => void) {
      if (delayMs > 0) timers += 1;
      return real.setTimer(delayMs, callback);
    },
  };
  const { signal } = new AbortController();
  const record = await shared.join({ runtime, logger: silentLogger, proposal: bytesOf(id), signal, onWaiting() {} });
  const consensus = shared.create<number>({
    runtime,
    logger: silentLogger,
    network: { self: id, peers: () => [], channel: () => ({ onLink: () => {} }), onLost: () => {} },
    self: { id, incarnation: sharedIncarnation },
    formation: { instance: 'test', members: [{ id: `${textOf(record)}`, incarnation: sharedIncarnation }] },
    timing: { roundMs: 100, electionTimeoutMinMs: 500, electionTimeoutMaxMs: 1_000 },
    rankOf: () => 1,
  });
  const machine = new ListMachine();
  const leading = new Promise((resolve) => consensus.on({ onControlGained: resolve }));
  await consensus.start(machine);
  await leading;
  return {
    consensus,
    machine,
    record: textOf(record),
    timers: () => timers,
    async commit(commands) {
      for (const command of commands) await consensus.propose(bytesOf(command));
    },
  };
}
