import { readdirSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { minuteMs } from '@lic/runtime/internal/durations';
import { expectEqual, expectThat, Refusal } from '../../runner/expectations.ts';
import type { Product, Seat } from '../../runner/product.ts';
import { type Case, type Desk, orRefusal } from '../desk.ts';
import { homeOf } from '../machine/login.ts';
import { type Disk, workDirectory } from '../machine/machine.ts';
import { day, decisions, type History, type Outcome, processOf, type Step, start } from './history.ts';
import { unexplained } from './model.ts';
import { brokenPromise } from './promises.ts';

const issuedMs = Date.UTC(2030, 0, 1);

const instant = (minutes: number): string => new Date(issuedMs + minutes * minuteMs).toISOString().replace('.000', '');
/** Rounds away the real seconds that a case takes. */
const minutesOf = (atMs: number): number => Math.round((atMs - issuedMs) / minuteMs / 5) * 5;
const fileOf = (program: number): string => `${workDirectory}/${program}.lic`;

/**
 * Plays a history, and checks it against the promises and the model.
 *
 * @param expected For each checkout its code, and after a colon the seats that the program then holds.
 */
export function historyCase(vendor: string, history: History, expected?: string): Case {
  const { logins, editions, mode, steps } = history;
  return {
    vendor,
    logins,
    input: { editions, mode, steps: steps.map((step, at) => `${at}: ${step.join(' ')}`).join(', ') },
    async play(desk) {
      if (mode !== undefined) desk.machine.makeDirectory(`/var/lib/${vendor}/license-store`, mode);
      const outcomes = await new Performance(desk, history).play();
      const results = [...outcomes.values()].map(({ code, held }) => (held ? `${code}:${held}` : code)).join(' ');
      const problem = brokenPromise(history, outcomes) ?? unexplained(history, outcomes);
      expectThat(problem === undefined, `${problem} All results: ${results}`);
      if (expected !== undefined) expectEqual('the results', results, expected);
    },
  };
}

class Performance {
  readonly #desk: Desk;
  readonly #history: History;
  readonly #programs = new Map<number, { readonly product: Product; readonly seats: Seat[] }>();
  readonly #outcomes = new Map<number, Outcome>();
  #wrongBy = 0;

  constructor(desk: Desk, history: History) {
    this.#desk = desk;
    this.#history = history;
  }

  async play(): Promise<ReadonlyMap<number, Outcome>> {
    await this.#deliver(0, [0, 1, 2]);
    this.#desk.machine.moveClock(issuedMs + start * minuteMs - Date.now());
    for (const [at, step] of this.#history.steps.entries()) await this.#take(step, at);
    return this.#outcomes;
  }

  async #take([kind, value]: Step, at: number): Promise<unknown> {
    const { machine, processes } = this.#desk;
    switch (kind) {
      case 'checkout':
        return this.#outcomes.set(at, await this.#checkout(value));
      case 'checkin':
        return (await this.#wake(value))?.seats.shift()?.checkin();
      case 'quit':
        await (await this.#wake(value))?.product.close();
        return this.#programs.delete(value);
      case 'kill':
        for (const one of this.#programs.keys()) if (processOf(one) === processOf(value)) this.#programs.delete(one);
        return processes.kill(processOf(value));
      case 'renew':
        return this.#deliver(this.#history.editions.length - 1, [value]);
      case 'pass':
        return machine.moveClock(value * minuteMs);
      case 'sleep':
        for (const driver of processes.drivers) await driver.pause();
        return machine.moveClock(value * minuteMs, true);
      case 'clock':
        machine.moveClock((value - this.#wrongBy) * minuteMs);
        this.#wrongBy = value;
        return undefined;
      case 'delete':
        return this.#changeStores(value, (path) => machine.remove(path));
      case 'damage':
        return this.#changeStores(value, (path) => truncateSync(path, 100));
      default:
        return machine.setDisk(value, kind);
    }
  }

  async #wake(program: number) {
    await this.#desk.channel(processOf(program));
    return this.#programs.get(program);
  }

  async #deliver(edition: number, programs: readonly number[]): Promise<void> {
    const { expiresOnDay, ...terms } = this.#history.editions[edition]!;
    const feature = { ...terms, ...(expiresOnDay !== undefined && { expiresAt: instant(expiresOnDay * day) }) };
    const text = await this.#desk.sign('L-1', feature, { issuedAt: instant(edition / 60) });
    for (const program of programs) this.#desk.machine.write(fileOf(program), text);
  }

  #changeStores(disk: Disk, change: (path: string) => void): void {
    if (this.#desk.machine.stateOf(disk) !== 'ok') return;
    for (const path of readdirSync(disk, { recursive: true, encoding: 'utf8' }))
      if (path.endsWith('/licenses.store')) change(join(disk, path));
  }

  async #checkout(number: number): Promise<Outcome> {
    const open = () => this.#desk.open({ servers: [fileOf(number)] }, processOf(number));
    const program = (await this.#wake(number)) ?? { product: await open(), seats: [] as Seat[] };
    this.#programs.set(number, program);
    const result = await orRefusal(program.product.checkout('cad'));
    const held = async () => (await Promise.all(program.seats.map((seat) => seat.holds()))).filter(Boolean).length;
    if (result instanceof Refusal) {
      if (result.code === 'STORE_FAILED') this.#expectTrueCause(result, number);
      return { code: result.code, ...(decisions.includes(result.code) && { held: await held() }) };
    }
    program.seats.push(result);
    const { expiresAtMs } = result.facts;
    return {
      code: 'seat',
      ...(expiresAtMs !== undefined && { expiresAt: minutesOf(expiresAtMs) }),
      held: await held(),
    };
  }

  #expectTrueCause({ message }: Refusal, program: number): void {
    const login = this.#history.logins[processOf(program)]!;
    const hasHome = login.user === 'root' || homeOf(login) === `/home/${login.user}`;
    const causes = { ok: /permi|denied|read-only/i, full: /no space|is full/i, 'read-only': /read-only/i };
    const cause = causes[hasHome ? this.#desk.machine.stateOf('/home') : 'ok'];
    expectThat(cause.test(message), `The error does not have the true cause: ${message}`);
  }
}
