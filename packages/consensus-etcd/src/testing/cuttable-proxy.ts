import { type AddressInfo, connect, createServer, type Socket } from 'node:net';

/** The directions in which a {@link CuttableProxy} forwards data. */
export interface ProxyState {
  readonly toEtcd: boolean;
  readonly toServer: boolean;
}

/** A TCP proxy from one server to one etcd member. Blocked data is buffered, as TCP does during a network outage. */
export interface CuttableProxy {
  readonly endpoint: string;
  set(state: ProxyState): void;
  /** Holds back what the server sends from now on, even if it closes the connection afterwards. */
  hold(): void;
  /** Sends the held data to etcd, and stops holding. */
  release(): void;
  /** Breaks all connections and accepts no new ones. */
  end(): void;
}

/** Starts a proxy to `endpoint`. */
export async function startCuttableProxy(endpoint: string): Promise<CuttableProxy> {
  const { hostname, port } = new URL(endpoint);
  const ways = new Set<readonly [near: Socket, far: Socket]>();
  let state: ProxyState = { toEtcd: true, toServer: true };
  let held: (() => void)[] | undefined;
  const apply = ([near, far]: readonly [Socket, Socket]) => {
    if (state.toEtcd) near.resume();
    else near.pause();
    if (state.toServer) far.resume();
    else far.pause();
  };
  const server = createServer((near) => {
    const far = connect(Number(port), hostname);
    const way = [near, far] as const;
    ways.add(way);
    for (const [from, to] of [way, [far, near] as const]) {
      const heldHere = () => (from === near ? held : undefined);
      from.on('data', (chunk) => {
        const queue = heldHere();
        if (queue === undefined) to.write(chunk);
        else queue.push(() => to.write(chunk));
      });
      from.on('error', () => {});
      from.on('close', () => {
        const queue = heldHere();
        if (queue !== undefined) {
          queue.push(() => to.end());
          return;
        }
        to.destroy();
        ways.delete(way);
      });
    }
    apply(way);
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return {
    endpoint: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    set(next) {
      state = next;
      for (const way of ways) apply(way);
    },
    hold() {
      held ??= [];
    },
    release() {
      for (const send of held ?? []) send();
      held = undefined;
    },
    end() {
      server.close();
      for (const way of ways) for (const socket of way) socket.destroy();
    },
  };
}
