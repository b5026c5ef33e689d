import {
  type Connection,
  type DialOptions,
  LicError,
  type Listener,
  type ListenOptions,
  type Timer,
  type Transport,
  type TransportContext,
} from '@lic/interfaces';
import { AcceptQueue } from './accept-queue.ts';
import { deliver, MemoryConnection, type TransportCosts, workLeftMs } from './memory-connection.ts';
import {
  breakLink,
  type MemoryLink,
  type MemoryListener,
  type MemoryProcess,
  type NetworkCore,
} from './memory-link.ts';
import type { TransportLimits } from './transport-limits.ts';

export interface MemoryTransportOptions {
  readonly core: NetworkCore;
  readonly process: MemoryProcess;
  readonly context: TransportContext;
  readonly limits: TransportLimits;
  readonly costs: TransportCosts;
}

const scheme = 'mem';

/** The transport of one process in a memory network. */
export function memoryTransport(options: MemoryTransportOptions): Transport {
  return {
    schemes: [scheme],
    dial: (address, dialOptions) => dial(options, address, dialOptions ?? {}),
    listen: (address, listenOptions) => listen(options, address, listenOptions),
  };
}

async function dial(
  options: MemoryTransportOptions,
  address: string,
  { signal, silenceMsMax = Infinity, onAccepted }: DialOptions,
): Promise<Connection> {
  const { core, process, context, limits } = options;
  const { host } = parse(address, 1);
  signal?.throwIfAborted();
  // Code of a killed process may still run; the network no longer knows it.
  if (!process.isAlive) return new Promise(() => {});
  const link = core.openLink(process.host, host);
  link.up.onItem = () => {
    const listener = core.listeners.get(address);
    if (listener === undefined) link.down.push({ kind: 'refused' });
    else listener.accept(link);
  };
  return new Promise((resolve, reject) => {
    let isPending = true;
    const settle = (outcome: () => void): void => {
      if (!isPending) return;
      isPending = false;
      timer.cancel();
      signal?.removeEventListener('abort', onAbort);
      outcome();
    };
    const giveUp = (reason: Error): void =>
      settle(() => {
        link.isGivenUp = true;
        reject(reason);
      });
    const fail = (code: string, message: string): void => giveUp(refused(code, address, message));
    const onAbort = (): void => giveUp(signal?.reason as Error);
    const timeOutAfter = (ms: number): Timer =>
      context.runtime.setTimer(ms, () => fail('DIAL_TIMEOUT', `no answer within ${ms} ms`));
    let timer = timeOutAfter(limits.dialMsMax);
    let wasQueued = false;
    signal?.addEventListener('abort', onAbort);
    link.down.onItem = ({ kind }) => {
      if (kind === 'queued') {
        if (!isPending || !process.isAlive) return;
        wasQueued = true;
        timer.cancel();
        timer = timeOutAfter(Math.max(limits.dialMsMax, limits.silenceMsMax));
        return onAccepted?.();
      }
      link.isDialing = false;
      if (kind !== 'accepted') {
        core.release(link);
        return deliver(context.runtime, () =>
          kind === 'refused'
            ? fail('DIAL_REFUSED', 'connection refused')
            : fail('DIAL_FAILED', 'the connection was reset'),
        );
      }
      // The dial was aborted meanwhile, or its process was killed.
      if (!isPending || !process.isAlive) return link.up.push({ kind: 'reset' });
      if (!wasQueued) onAccepted?.();
      const connection = openEnd({ ...options, limits: silentFor(limits, silenceMsMax) }, link, 'dialed', address);
      deliver(context.runtime, () => {
        if (!isPending) connection.abort();
        else settle(() => resolve(connection));
      });
    };
    link.up.push({ kind: 'open' }, workLeftMs(context.runtime));
  });
}

async function listen(
  options: MemoryTransportOptions,
  address: string,
  listenOptions: ListenOptions,
): Promise<Listener> {
  const { core, process, context, limits, costs } = options;
  const { host, port } = parse(address, 0);
  const bound = `${scheme}://${host}:${port === 0 ? core.freePort() : port}`;
  const problem = listenProblem(options, host, bound);
  if (problem !== undefined)
    throw new LicError('LISTEN_FAILED', `can't listen on ${bound}: ${problem}`, { details: { address: bound } });
  const connectionsMax = listenOptions.connectionsMax ?? limits.connectionsMax;
  const open = new Set<MemoryLink>();
  const accept = (link: MemoryLink): void => {
    link.down.push({ kind: 'accepted' }, workLeftMs(context.runtime));
    if (open.size >= connectionsMax) {
      context.logger.warn('connection refused: connectionsMax reached', { address: bound, connectionsMax });
      link.down.push({ kind: 'reset' });
      return;
    }
    open.add(link);
    link.sourcePort = core.freePort();
    const remote = `${scheme}://${core.seenAs(link.hosts[0])}:${link.sourcePort}`;
    const connection = openEnd(options, link, 'accepted', remote, () => open.delete(link));
    if (costs.acceptMs > 0) listenOptions.onConnection(connection);
    else deliver(context.runtime, () => listenOptions.onConnection(connection));
  };
  const acceptQueue = new AcceptQueue({
    runtime: context.runtime,
    acceptMs: costs.acceptMs,
    isPeer: ({ hosts: [dialer] }) => [...core.listeners.values()].some((other) => other.host === dialer),
    accept,
  });
  const listener: MemoryListener = {
    host,
    accept(link) {
      // The kernel accepts connections even for a paused process. A handshake needs the process itself.
      if (costs.acceptMs === 0) accept(link);
      else acceptQueue.add(link);
    },
  };
  core.listeners.set(bound, listener);
  return {
    address: bound,
    close() {
      if (process.isAlive && core.listeners.get(bound) === listener) core.listeners.delete(bound);
      return Promise.resolve();
    },
  };
}

function listenProblem({ core, process }: MemoryTransportOptions, host: string, bound: string): string | undefined {
  if (!process.isAlive) return 'its process was killed';
  if (host !== process.host) return `this host is ${process.host}`;
  return core.listeners.has(bound) ? 'the address is in use' : undefined;
}

/** Returns `limits` with the silence limit capped at `silenceMsMax`. */
function silentFor(limits: TransportLimits, silenceMsMax: number): TransportLimits {
  if (silenceMsMax >= limits.silenceMsMax) return limits;
  return { ...limits, silenceMsMax, pingAfterMs: Math.min(limits.pingAfterMs, silenceMsMax / 3) };
}

/** Creates one end of a link, and registers it there until it is gone. */
function openEnd(
  { core, context, limits, costs }: MemoryTransportOptions,
  link: MemoryLink,
  end: 'dialed' | 'accepted',
  remote: string,
  onGone: () => void = () => {},
): MemoryConnection {
  const [out, into] = end === 'dialed' ? [link.up, link.down] : [link.down, link.up];
  const connection = new MemoryConnection({
    remote: { address: remote },
    sourcePort: link.sourcePort,
    runtime: context.runtime,
    limits,
    costs,
    out,
    into,
    isTaken() {
      const isTaken = core.takesConnection();
      if (isTaken) breakLink(link);
      return isTaken;
    },
    onGone() {
      link[end] = undefined;
      onGone();
      core.release(link);
    },
  });
  link[end] = connection;
  return connection;
}

function parse(address: string, portMin: number): { host: string; port: number } {
  const [, host, digits] = /^mem:\/\/([\w.-]+):(\d{1,5})$/.exec(address) ?? [];
  const port = Number(digits);
  if (host === undefined || port > 65_535 || port < portMin)
    throw new LicError('ADDRESS_INVALID', `"${address}" is no address of this transport: write mem://host:port`);
  return { host, port };
}

function refused(code: string, address: string, message: string): LicError {
  return new LicError(code, `can't connect to ${address}: ${message}`, { retryable: true, details: { address } });
}
