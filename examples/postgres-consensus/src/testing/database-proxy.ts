import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';

/** Runs actions in order, and holds them back while there is a reason to. */
export class Valve {
  readonly #reasons = new Set<string>();
  readonly #held: (() => void)[] = [];

  pass(action: () => void): void {
    if (this.#reasons.size === 0) action();
    else this.#held.push(action);
  }

  close(reason: string): void {
    this.#reasons.add(reason);
  }

  open(reason: string): void {
    this.#reasons.delete(reason);
    for (const action of this.#held.splice(0)) this.pass(action);
  }
}

/** A TCP proxy between one process and the database. Held data arrives later, even if its sender has given up. */
export class DatabaseProxy {
  readonly requests = new Valve();
  readonly answers = new Valve();
  readonly #sockets = new Set<Socket>();
  readonly #server = createServer({ noDelay: true });
  #breaksAtAnswer = false;

  /** Resolves to the URL that reaches the same database through this proxy. */
  async listen(databaseUrl: string): Promise<string> {
    const url = new URL(databaseUrl);
    const target = { host: url.hostname, port: Number(url.port), noDelay: true };
    this.#server.on('connection', (near) => {
      const far = connect(target);
      far.on('data', () => {
        if (this.#breaksAtAnswer) this.reset();
        this.#breaksAtAnswer = false;
      });
      this.#forward(near, far, this.requests);
      this.#forward(far, near, this.answers);
    });
    await once(this.#server.listen(0, '127.0.0.1'), 'listening');
    url.port = String((this.#server.address() as AddressInfo).port);
    return url.href;
  }

  /** Lets the next request take effect, and breaks the connection instead of passing the answer on. */
  breakAtNextAnswer(): void {
    this.#breaksAtAnswer = true;
  }

  /** Breaks all connections, and loses what they hold. */
  reset(): void {
    for (const socket of this.#sockets) socket.destroy();
    this.#sockets.clear();
  }

  close(): void {
    this.#server.close();
    this.reset();
  }

  #forward(from: Socket, to: Socket, valve: Valve): void {
    this.#sockets.add(from);
    from.on('data', (chunk) => valve.pass(() => to.write(chunk)));
    from.on('close', () => valve.pass(() => to.end()));
    from.on('error', () => {});
  }
}
