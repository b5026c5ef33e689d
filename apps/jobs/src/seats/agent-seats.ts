import { connect, type Socket } from 'node:net';
import type { SeatRequest } from '@lic/common/src/command-line/seat-options.ts';
import type { Purpose } from '@lic/common/src/remote/server-list.ts';
import { errorCode, LicError } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { sleep } from '@lic/runtime/internal/async';
import { readLines } from './agent-lines.ts';
import { whyNoSocket } from './agent-socket-path.ts';
import type { GrantFacts, HeldSeats, QueuePlace, Refusal, SeatEvent, TakeOptions } from './held-seats.ts';
import { SeatEvents } from './seat-events.ts';

/**
 * The operating system refuses some connections if too many jobs connect simultaneously. They are retried at this
 * interval, up to the limit.
 */
const retryEveryMs = 20;
const retryMsMax = 5_000;

/** Refusals by the agent itself. The servers may still have free seats. */
const agentRefusals: ReadonlySet<string> = new Set(['AGENT_STOPPING', 'AGENT_BUSY']);

/** The command has checked its request, so an agent that can't read it is probably of another release. */
function withRestartAdvice(refusal: Refusal): Refusal {
  if (refusal.code !== 'INVALID_REQUEST' || refusal.feature !== undefined) return refusal;
  return { ...refusal, message: `${refusal.message} If lic was upgraded after the agent started, restart the agent.` };
}

/** A line that the agent sends (docs/reference/commands.md, The agent's messages). */
type AgentLine =
  | { readonly granted: true; readonly grant: GrantFacts; readonly grants?: readonly GrantFacts[] }
  | Refusal
  | ({ readonly event: 'queued' } & QueuePlace)
  | SeatEvent;

/**
 * Requests seats from the agent at `path`. Rejects with `NO_AGENT` if there is none or it ends before it answers, and
 * with the signal's reason.
 */
export async function takeFromAgent(
  path: string,
  wanted: SeatRequest & Purpose,
  { signal, onQueued }: TakeOptions,
): Promise<HeldSeats | Refusal> {
  const socket = await connectWithRetries(path);
  return new Promise((resolve, reject) => {
    const giveUp = (): void => {
      socket.destroy();
      reject(signal.reason as Error);
    };
    let held: AgentSeats | undefined;
    const take = (line: AgentLine): void => {
      if (!('granted' in line)) {
        if (line.event === 'queued') onQueued(line);
        else held?.emit(line);
        return;
      }
      signal.removeEventListener('abort', giveUp);
      if (line.granted) {
        held = new AgentSeats(socket, line.grants ?? [line.grant]);
        resolve(held);
      } else if (agentRefusals.has(line.code)) reject(noAgent(path, line.message));
      else resolve(withRestartAdvice(line));
    };
    readObjects<AgentLine>(socket, take);
    socket.on('close', () => {
      if (held === undefined) reject(noAgent(path, 'it closed the connection'));
      else held.lose();
    });
    signal.addEventListener('abort', giveUp);
    if (signal.aborted) giveUp();
    else socket.write(`${JSON.stringify({ v: 1, t: 'checkout', ...wanted })}\n`);
  });
}

/** Requests the report of the agent at `path`. Rejects with `NO_AGENT`. */
export async function askAgentStatus<Report extends object>(path: string): Promise<Report> {
  const socket = await connectWithRetries(path);
  return new Promise((resolve, reject) => {
    readObjects<Report>(socket, (report) => {
      resolve(report);
      socket.destroy();
    });
    socket.on('close', () => reject(noAgent(path, 'it closed the connection')));
    socket.write('{"v":1,"t":"status"}\n');
  });
}

class AgentSeats implements HeldSeats {
  readonly grants: readonly GrantFacts[];
  readonly connection: Socket;
  readonly #events = new SeatEvents();
  /** The grants that have not ended yet. */
  readonly #active: Set<string>;
  #defersAcknowledgement = false;

  constructor(socket: Socket, grants: readonly GrantFacts[]) {
    this.connection = socket;
    this.grants = grants;
    this.#active = new Set(grants.map(({ id }) => id));
  }

  deferAcknowledgement(): void {
    this.#defersAcknowledgement = true;
  }

  listen(listener: (event: SeatEvent) => void): void {
    this.#events.listen(listener);
  }

  emit(event: SeatEvent): void {
    if (event.event === 'ended') this.#active.delete(event.grant ?? this.grants[0]?.id ?? '');
    this.#events.emit(event);
    // The agent acknowledges an end when the connection closes.
    if (this.#active.size === 0 && !this.#defersAcknowledgement) this.connection.destroy();
  }

  /** Ending the connection gives the seats back. */
  async giveBack(): Promise<void> {
    this.#end('checkedIn');
    // Unlike a plain close, this also works while the watchdog still has the connection open.
    this.connection.destroySoon();
    // The caller may stop this process next.
    if (!this.connection.destroyed) await new Promise((resolve) => this.connection.once('close', resolve));
  }

  /** The agent ended the connection. */
  lose(): void {
    this.#end('agentGone');
  }

  #end(code: string): void {
    for (const grant of [...this.#active])
      this.emit({ event: 'ended', code, ...(this.grants.length > 1 ? { grant } : {}) });
  }
}

/**
 * Reads JSON objects, one per line. They are not validated, since the agent runs under the same user. Other text ends
 * the connection.
 */
function readObjects<Line extends object>(socket: Socket, take: (line: Line) => void): void {
  readLines(socket, (text) => {
    let line: unknown;
    try {
      line = JSON.parse(text);
    } catch {
      line = undefined;
    }
    if (typeof line === 'object' && line !== null) take(line as Line);
    else socket.destroy();
  });
}

async function connectWithRetries(path: string): Promise<Socket> {
  const why = whyNoSocket(path);
  if (why !== undefined) throw noAgent(path, why);
  const untilMs = runtime.monotonic() + retryMsMax;
  for (;;) {
    try {
      return await connectOnce(path);
    } catch (error) {
      if (errorCode(error) !== 'EAGAIN' || runtime.monotonic() > untilMs) throw noAgent(path, errorCode(error));
      await sleep(runtime, retryEveryMs);
    }
  }
}

function connectOnce(path: string): Promise<Socket> {
  return new Promise((resolve, reject) => {
    const socket = connect(path);
    socket.on('error', reject);
    socket.on('connect', () => resolve(socket));
  });
}

const noAgent = (path: string, why: string): LicError =>
  new LicError('NO_AGENT', `No agent is responding at ${path} (${why}).`);
