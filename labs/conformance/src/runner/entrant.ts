import type { ClientUnderTest, DriverCommand } from '../clients/client-under-test.ts';
import { Driver } from './driver.ts';
import { Player } from './player.ts';
import type { Trace } from './trace.ts';

/** A client whose driver is built. Its scenarios share one process, which is replaced if it fails. */
export class Entrant {
  readonly client: ClientUnderTest;
  readonly #command: DriverCommand;
  #driver: Driver | undefined;

  constructor(client: ClientUnderTest, command: DriverCommand) {
    this.client = client;
    this.#command = command;
  }

  newPlayer(trace: Trace): Player {
    if (this.#driver === undefined || this.#driver.hasFailed) this.#driver = new Driver(this.#command);
    return new Player({ driver: this.#driver, trace }, this.#command);
  }

  async stop(): Promise<void> {
    await this.#driver?.end();
  }
}
