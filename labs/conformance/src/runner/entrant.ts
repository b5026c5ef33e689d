import type { ClientUnderTest, DriverCommand } from '../clients/client-under-test.ts';
import { Driver } from './driver.ts';
import { Player } from './player.ts';
import type { Trace } from './trace.ts';

/** A client whose driver is built. Its scenarios share one process, which is replaced if it fails. */
export class Entrant {
  readonly client: ClientUnderTest;
  readonly #command: DriverCommand;
  readonly #variables: NodeJS.ProcessEnv;
  #driver: Driver | undefined;

  constructor(client: ClientUnderTest, command: DriverCommand, variables: NodeJS.ProcessEnv = {}) {
    this.client = client;
    this.#command = command;
    this.#variables = variables;
  }

  /** The same client in other processes, which all have these variables. */
  with(variables: NodeJS.ProcessEnv): Entrant {
    return new Entrant(this.client, this.#command, variables);
  }

  newPlayer(trace: Trace): Player {
    const start = (more: NodeJS.ProcessEnv = {}): Driver => new Driver(this.#command, { ...this.#variables, ...more });
    if (this.#driver === undefined || this.#driver.hasFailed) this.#driver = start();
    return new Player({ driver: this.#driver, trace }, start);
  }

  async stop(): Promise<void> {
    await this.#driver?.end();
  }
}
