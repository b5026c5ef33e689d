/** The two moments at which a connection can break: before or after the service executes a call. */
type Moment = 'beforeCall' | 'afterCall';

/** A call in flight. */
export interface Call {
  /** Whether the call's connection is still there at `moment`. Triggers a break that waits for that moment. */
  passes(moment: Moment): boolean;
  /** The caller no longer waits. */
  end(): void;
}

interface Host {
  resets: number;
  /** Each fails one call in flight. */
  readonly calls: Set<() => void>;
  /** The callers of `breakAt` that wait for each moment. */
  readonly breaks: Record<Moment, (() => void)[]>;
}

/** The connections of the memory service, one for each host. A host reconnects with its next call. */
export class HostConnections {
  readonly #hosts = new Map<string, Host>();
  #isRefusing = false;

  /** Begins a call of the host `name`. Calls `fail` if the connection is refused, or is reset before the call ends. */
  begin(name: string, fail: () => void): Call {
    const host = this.#host(name);
    if (this.#isRefusing) {
      fail();
      return { passes: () => false, end: () => {} };
    }
    const { resets } = host;
    host.calls.add(fail);
    return {
      passes(moment) {
        if (host.resets !== resets) return false;
        const waiting = host.breaks[moment].splice(0);
        if (waiting.length > 0) reset(host);
        for (const resolve of waiting) resolve();
        return waiting.length === 0;
      },
      end: () => void host.calls.delete(fail),
    };
  }

  /** How often the host has lost its connection. */
  resets(name: string): number {
    return this.#host(name).resets;
  }

  /** Resets the host's connection when one of its calls next reaches `moment`, and resolves then. */
  breakAt(name: string, moment: Moment): Promise<void> {
    return new Promise((resolve) => this.#host(name).breaks[moment].push(resolve));
  }

  /** Resets all connections, and refuses new ones until `accept`. */
  refuse(): void {
    this.#isRefusing = true;
    for (const host of this.#hosts.values()) reset(host);
  }

  accept(): void {
    this.#isRefusing = false;
  }

  #host(name: string): Host {
    const host = this.#hosts.get(name) ?? { resets: 0, calls: new Set(), breaks: { beforeCall: [], afterCall: [] } };
    this.#hosts.set(name, host);
    return host;
  }
}

function reset(host: Host): void {
  host.resets += 1;
  for (const fail of host.calls) fail();
  host.calls.clear();
}
