import type { ServerClient } from '../../client.ts';
import type { ServerSeats, ServersState, Source } from './source.ts';

/** The servers that one setting names. */
export class ServersSource implements Source<ServerSeats> {
  readonly kind = 'servers';
  readonly name = { kind: 'server' } as const;
  readonly servers: ServersState = { wasReached: false };
  readonly #seats: ServerClient;

  constructor(seats: ServerClient) {
    this.#seats = seats;
    seats.client.on('connected', () => {
      this.servers.wasReached = true;
      this.servers.outage = undefined;
    });
  }

  run<Result>(call: (seats: ServerSeats) => Promise<Result>): Promise<Result> {
    return call(this.#seats);
  }

  close(): Promise<void> {
    return this.#seats.client.close();
  }
}
