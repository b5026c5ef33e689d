import { isDeepStrictEqual } from 'node:util';
import type { DriverCommand } from '../../clients/client-under-test.ts';
import type { Driver } from '../../runner/driver.ts';
import type { Login } from './login.ts';
import type { Machine } from './machine.ts';

/** The numbered driver processes of a machine. A start costs as much as dozens of cases, so cases share them. */
export class Processes {
  readonly #machine: Machine;
  readonly #commands: readonly DriverCommand[];
  readonly #running = new Map<number, { readonly login: Login; readonly driver: Driver }>();

  /** With several `commands`, each process number has the next one, so that different clients meet in one store. */
  constructor(machine: Machine, commands: readonly DriverCommand[]) {
    this.#machine = machine;
    this.#commands = commands;
  }

  get drivers(): readonly Driver[] {
    return [...this.#running.values()].map(({ driver }) => driver);
  }

  /** The process with this number, awake. It is replaced if it has another login. */
  async get(number: number, login: Login): Promise<Driver> {
    const old = this.#running.get(number);
    old?.driver.resume();
    if (old?.driver.hasFailed === false && isDeepStrictEqual(old.login, login)) return old.driver;
    this.#running.delete(number);
    await old?.driver.end();
    const driver = this.#machine.start(this.#commands[number % this.#commands.length]!, login);
    this.#running.set(number, { login, driver });
    return driver;
  }

  async kill(number: number): Promise<void> {
    await this.#running.get(number)?.driver.kill();
    this.#running.delete(number);
  }

  async killAll(): Promise<void> {
    for (const number of this.#running.keys()) await this.kill(number);
  }
}
