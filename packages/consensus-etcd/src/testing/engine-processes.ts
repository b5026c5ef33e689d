import { type ChildProcess, fork } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { PeerId } from '@lic/interfaces';
import { exitCodeOf } from '@lic/support/children';
import { until } from '@lic/support/waiting';
import { build } from 'tsup';
import type { EtcdOptions } from '../options.ts';
import type { EngineStart, FromEngine, ToEngine } from './engine-process.ts';

/** How long a peer network takes to be sure that a process is gone. Milliseconds. */
const lostAfterMs = 15;

/** The parent's view of one process. */
interface Engine {
  readonly id: PeerId;
  readonly child: ChildProcess;
  state: string;
  /** The last term in which the engine was the leader. */
  term: number;
  isLive: boolean;
  readonly onGone: Set<() => void>;
}

/** The outcome of a command. */
export type Outcome = 'applied' | 'unknown';

/** Engines of one triad, each a process of its own. */
export class EngineProcesses implements AsyncDisposable {
  readonly #program: string;
  readonly #options: EtcdOptions;
  readonly #engines = new Map<PeerId, Engine>();
  readonly #requests = new Map<number, (message: FromEngine) => void>();
  #request = 0;
  /** The leaders of each term. */
  readonly terms = new Map<number, PeerId[]>();
  /** The outcome of each proposed command. */
  readonly fates = new Map<string, Outcome>();

  constructor(program: string, options: EtcdOptions) {
    this.#program = program;
    this.#options = options;
  }

  /** The running servers that last reported being the leader, highest term first. */
  get inControl(): readonly PeerId[] {
    const found = this.#live().filter(({ state }) => state === 'in-control');
    return found.sort((one, other) => other.term - one.term).map(({ id }) => id);
  }

  start(...ids: PeerId[]): this {
    for (const id of ids) {
      const start: EngineStart = { id, peers: ['a', 'b', 'c'], options: this.#options };
      const child = fork(this.#program, [JSON.stringify(start)], { execArgv: [], serialization: 'json' });
      const engine: Engine = { id, child, state: 'candidate', term: 0, isLive: true, onGone: new Set() };
      this.#engines.set(id, engine);
      child.on('message', (message: FromEngine) => this.#take(engine, message));
      child.on('exit', () => this.#gone(engine));
      for (const other of this.#live()) {
        if (other === engine) continue;
        this.#notify(other, { kind: 'link', peer: id });
        this.#notify(engine, { kind: 'link', peer: other.id });
      }
    }
    return this;
  }

  /** SIGKILL. */
  async kill(id: PeerId): Promise<void> {
    const { child } = this.#engines.get(id)!;
    child.kill('SIGKILL');
    await exitCodeOf(child);
  }

  /** SIGSTOP: the process's links stay open, but it sends nothing. */
  pause(id: PeerId): void {
    this.#engines.get(id)!.child.kill('SIGSTOP');
  }

  resume(id: PeerId): void {
    this.#engines.get(id)!.child.kill('SIGCONT');
  }

  /** Waits until a running server other than `except` is the leader, and returns it. */
  async decided(except?: PeerId): Promise<PeerId> {
    const others = () => this.inControl.filter((id) => id !== except);
    await until('there is a leader', () => others().length > 0);
    return others()[0]!;
  }

  /**
   * Proposes a command as a client does: if it was certainly not applied, it is sent to the next leader. A command with
   * an unknown outcome is not repeated.
   */
  async propose(text: string, except?: PeerId): Promise<Outcome> {
    for (;;) {
      const answer = await this.ask(await this.decided(except), { kind: 'propose', text });
      if (answer.kind === 'refusal' && answer.code !== 'UNKNOWN') continue;
      const fate = answer.kind === 'answer' ? 'applied' : 'unknown';
      this.fates.set(text, fate);
      return fate;
    }
  }

  /** Reads after a barrier on any server that grants one. The read must include every command acknowledged before. */
  async read(): Promise<void> {
    const known = [...this.fates.values()].filter((fate) => fate === 'applied').length;
    const [id] = this.inControl;
    const answer = id === undefined ? undefined : await this.ask(id, { kind: 'count' });
    if (answer?.kind === 'answer' && Number(answer.value) < known)
      throw new Error(
        `${id} has read ${String(answer.value)} commands behind a barrier, ${known} had been acknowledged`,
      );
  }

  /** Sends a request to one server. The outcome is `UNKNOWN` if the server dies before it responds. */
  ask(
    id: PeerId,
    question: { readonly kind: 'propose'; readonly text: string } | { readonly kind: 'count' | 'list' },
  ): Promise<FromEngine> {
    this.#request += 1;
    const request = this.#request;
    const engine = this.#engines.get(id)!;
    return new Promise((resolve) => {
      const gone = () => resolve({ kind: 'refusal', request, code: 'UNKNOWN' });
      this.#requests.set(request, (message) => {
        engine.onGone.delete(gone);
        resolve(message);
      });
      engine.onGone.add(gone);
      this.#notify(engine, { ...question, request });
    });
  }

  /** Waits until all running servers have applied the same commands, including `text`, and returns them. */
  async agreeOn(text: string): Promise<readonly string[]> {
    let lists: (readonly string[])[] = [];
    const ask = async () => {
      const answers = await Promise.all(this.#live().map(({ id }) => this.ask(id, { kind: 'list' })));
      lists = answers.map((answer) => (answer.kind === 'answer' ? (answer.value as string[]) : []));
    };
    const isSame = () =>
      lists.every((list) => list.length === lists[0]!.length && list.every((line, at) => line === lists[0]![at]));
    await until(`all have ${text}`, async () => {
      await ask();
      return isSame() && lists[0]!.some((line) => line.endsWith(` ${text}`));
    });
    return lists[0]!;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#live().map(({ id }) => this.kill(id)));
  }

  #live(): readonly Engine[] {
    return [...this.#engines.values()].filter(({ isLive }) => isLive);
  }

  #notify({ child, isLive }: Engine, message: ToEngine): void {
    // Sending to a process that was just killed fails.
    if (isLive && child.connected) child.send(message, () => {});
  }

  #take(engine: Engine, message: FromEngine): void {
    if (message.kind === 'frame') {
      const other = this.#engines.get(message.peer);
      if (other !== undefined) this.#notify(other, { ...message, peer: engine.id });
    } else if (message.kind === 'status') engine.state = message.state;
    else if (message.kind === 'gained') {
      engine.term = message.term;
      this.terms.set(message.term, [...(this.terms.get(message.term) ?? []), engine.id]);
    } else {
      this.#requests.get(message.request)?.(message);
      this.#requests.delete(message.request);
    }
  }

  #gone(engine: Engine): void {
    engine.isLive = false;
    for (const broadcast of engine.onGone) broadcast();
    setTimeout(() => {
      for (const other of this.#live()) this.#notify(other, { kind: 'lost', peer: engine.id });
    }, lostAfterMs);
  }
}

/** Builds the program for {@link EngineProcesses} from `sources`. Disposing of the result removes its directory. */
export async function buildEngineProcess(
  sources = import.meta.dirname,
): Promise<{ readonly program: string } & AsyncDisposable> {
  const directory = await mkdtemp(join(tmpdir(), 'lic-engine-'));
  await build({
    entry: [join(sources, 'engine-process.ts')],
    outDir: directory,
    outExtension: () => ({ js: '.mjs' }),
    format: 'esm',
    platform: 'node',
    noExternal: [/^@lic/],
    config: false,
    silent: true,
    esbuildOptions: (options) => {
      options.conditions = ['@lic/source'];
    },
  });
  return {
    program: join(directory, 'engine-process.mjs'),
    [Symbol.asyncDispose]: () => rm(directory, { recursive: true }),
  };
}
