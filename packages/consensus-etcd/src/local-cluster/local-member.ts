import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { LicError, type Runtime } from '@lic/interfaces';
import { sleep } from '@lic/runtime/internal/async';
import { Exchange } from '../gateway/exchange.ts';

/**
 * Prints the member's process id, and kills it when the pipe from this process closes, even if this process was killed.
 * Only the member keeps stderr open, so the end of that stream shows that it has exited.
 */
const keeper = 'etcd "$@" >&2 & echo $!; exec 2>/dev/null; cat >/dev/null; kill -9 $!; wait $!';
/** How much of the latest output is kept for error messages. */
const outputCharsMax = 4_000;
const askMs = 1_000;
const retryMs = 20;

/** The configuration of a {@link LocalMember}. */
interface MemberPlan {
  readonly runtime: Runtime;
  readonly endpoint: string;
  /** File paths, if the member uses TLS. */
  readonly tls: { readonly cert: string; readonly key: string; readonly ca: string } | undefined;
  readonly args: readonly string[];
}

/** One etcd server as a process of its own. */
export class LocalMember {
  readonly endpoint: string;
  readonly #plan: MemberPlan;
  readonly #exchange: Exchange;
  #keeper: ChildProcessWithoutNullStreams | undefined;
  #pid: Promise<number> | undefined;
  /** The end of the member's output. */
  output = '';

  constructor(plan: MemberPlan) {
    this.endpoint = plan.endpoint;
    this.#plan = plan;
    const { runtime, tls } = plan;
    const read = (file: string) => readFileSync(file);
    this.#exchange = new Exchange(runtime, tls && { ca: read(tls.ca), cert: read(tls.cert), key: read(tls.key) });
  }

  /** Starts the member on its existing data. */
  start(): void {
    const child = spawn('sh', ['-c', keeper, 'sh', ...this.#plan.args]);
    this.#keeper = child;
    child.stderr.on('data', (chunk: Buffer) => {
      this.output = (this.output + chunk.toString()).slice(-outputCharsMax);
    });
    this.#pid = once(child.stdout, 'data').then(([line]) => Number(String(line)));
  }

  /** SIGKILL. Resolves when it is gone. */
  async kill(): Promise<void> {
    const child = this.#keeper;
    if (child === undefined) return;
    this.#keeper = undefined;
    const gone = once(child, 'close');
    // Kill a running member directly, because the wrapper shell is slower.
    const pid = await this.#running();
    try {
      process.kill(pid, 'SIGKILL');
    } catch {
      // The process had already exited.
    }
    child.stdin.end();
    await gone;
  }

  /** SIGTERM: an orderly shutdown, which waits some seconds for open watches. Resolves when the process is gone. */
  async stop(): Promise<void> {
    const child = this.#keeper;
    if (child === undefined) return;
    if (child.stderr.readableEnded) return this.kill();
    const gone = once(child.stderr, 'end');
    process.kill(await this.#running(), 'SIGTERM');
    await gone;
    await this.kill();
  }

  /** SIGSTOP: the process is paused, and its connections stay open. */
  async pause(): Promise<void> {
    process.kill(await this.#running(), 'SIGSTOP');
  }

  /** SIGCONT. */
  async resume(): Promise<void> {
    process.kill(await this.#running(), 'SIGCONT');
  }

  /** Resolves once it and enough others answer. */
  async healthy(withinMs: number): Promise<void> {
    const { runtime } = this.#plan;
    const end = runtime.monotonic() + withinMs;
    while ((await this.status().catch(() => undefined))?.leader === undefined) {
      if (runtime.monotonic() > end || this.#keeper === undefined)
        throw new LicError(
          'ETCD_SILENT',
          `etcd at ${this.endpoint} has no leader after ${withinMs} ms:\n${this.output}`,
        );
      await sleep(runtime, retryMs);
    }
  }

  /** Its own id and the leader's; undefined if it knows none. */
  async status(): Promise<{ readonly id: string; readonly leader: string | undefined }> {
    const question = { endpoint: new URL(this.endpoint), path: '/v3/maintenance/status', body: '{}', token: undefined };
    const { text } = await this.#exchange.ask(question, askMs, undefined);
    const { header, leader } = JSON.parse(text) as { header: { member_id: string }; leader?: string };
    return { id: header.member_id, leader };
  }

  #running(): Promise<number> {
    if (this.#pid === undefined) throw new LicError('NOT_READY', `etcd at ${this.endpoint} was not started.`);
    return this.#pid;
  }
}
