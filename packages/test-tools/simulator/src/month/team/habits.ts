import { dayMs } from '@lic/runtime/internal/durations';
import type { SeededRandom } from '@lic/testkit';
import { whyFull } from '../model/knowledge.ts';
import type { TeamKey } from '../model/team-key.ts';
import { hourMs } from '../world/timeline.ts';
import type { Computer, Scene } from './computer.ts';
import { Program } from './program.ts';

/** The things that a person does at a computer, one at a time. */
export class Habits {
  readonly #scene: Scene;
  readonly #computer: Computer<Program>;
  readonly #random: SeededRandom;

  constructor(scene: Scene, computer: Computer<Program>) {
    this.#scene = scene;
    this.#computer = computer;
    this.#random = scene.timeline.world.random;
  }

  /** Does one thing that suits the computer's state. */
  doSomething(): Promise<void> {
    const { kind, isAsleep, programs } = this.#computer;
    if (kind === 'runner') return this.runJob();
    if (isAsleep) return this.#wakeUp();
    if (this.#random.chance(0.15)) return this.borrowOrReturn();
    if (programs.size === 0) return this.#random.chance(0.9) ? this.startWork() : this.#meetBadNetwork();
    if (this.#random.chance(0.3)) return this.#goOn();
    if (kind === 'desktop' || this.#random.chance(0.35)) return this.#roam();
    return this.#random.chance(0.6) ? this.#nap() : this.#meetBadNetwork();
  }

  async startWork(): Promise<void> {
    const program = await Program.start(this.#scene, this.#computer);
    await program.checkout();
    if (!program.hasSeat && this.#random.chance(0.6)) await program.quit();
  }

  async runJob(): Promise<void> {
    const job = await Program.start(this.#scene, this.#computer);
    if (this.#random.chance(0.5)) return job.computeAndQuit(this.#blocksMs());
    await job.checkout();
    if (job.hasSeat) await this.#pass(2_000, 40_000);
    await job.quit();
  }

  /**
   * The lengths of a job's operations. Most outlast a call's timeout, and the first may outlast the reclaim timeout.
   */
  #blocksMs(): number[] {
    const usual = (): number => this.#random.between(1_000, 28_000);
    const firstMs = this.#random.chance(0.25) ? Math.floor(1.1 * this.#scene.knowledge.holdMs) : usual();
    return [firstMs, ...Array.from({ length: this.#random.between(1, 2) }, usual)];
  }

  /** Asks for a seat, if possible in a program that is running already. */
  async askForSeat(): Promise<void> {
    const { kind, programs } = this.#computer;
    const [running] = programs;
    if (running === undefined) return kind === 'runner' ? this.runJob() : this.startWork();
    if (running.hasSeat && this.#random.chance(0.5)) return this.startWork();
    if (running.hasSeat) await running.checkin();
    await running.checkout();
  }

  /** Types a key into the product's dialog, or puts it into a runner's variable. */
  async enterKey(key: TeamKey): Promise<void> {
    const { kind, keys, programs, environment } = this.#computer;
    keys.push(key);
    if (kind === 'runner') {
      environment['ACME_LICENSE_KEY'] = key.text;
      return;
    }
    const [running] = programs;
    const program = running ?? (await Program.start(this.#scene, this.#computer));
    await program.activate(key.text);
    if (running === undefined) await program.quit();
  }

  /** Borrows or returns in a running program, or else with a command. */
  async borrowOrReturn(): Promise<void> {
    const { knowledge } = this.#scene;
    const { programs, borrowed, borrowStore } = this.#computer;
    const [running] = programs;
    const program = running ?? (await Program.start(this.#scene, this.#computer));
    const isUsable = borrowed !== undefined && borrowed.untilMs > knowledge.nowMs;
    const isHalfReturned = borrowStore.text?.includes('returning') === true;
    if (isUsable && !(isHalfReturned && this.#random.chance(0.5))) await program.returnBorrow();
    else {
      const paidMs = knowledge.hasLapsed ? Infinity : knowledge.paidUntilMs - knowledge.nowMs - hourMs;
      await program.borrow(Math.floor(Math.min(paidMs, this.#random.between(hourMs, 6 * dayMs))));
    }
    if (running === undefined) await program.quit();
  }

  /** Leaves the computer so that it sends no request: asleep, or without a program that has a seat. */
  async leave(): Promise<void> {
    const computer = this.#computer;
    if (computer.isAsleep) return;
    await this.#pass(0, 10_000);
    if (computer.kind === 'laptop' && computer.programs.size > 0 && this.#random.chance(0.5)) return computer.sleep();
    for (const program of computer.programs) await (this.#random.chance(0.3) ? program.checkin() : program.quit());
  }

  /** Goes on with a running program, or starts a second one. */
  async #goOn(): Promise<void> {
    const { programs } = this.#computer;
    if (programs.size === 0) return this.startWork();
    const program = this.#random.pick([...programs]);
    if (!program.hasSeat) return this.#random.chance(0.8) ? program.checkout() : program.quit();
    const { knowledge } = this.#scene;
    const isPoolFull = whyFull(knowledge.seatsSince(knowledge.nowMs), knowledge.seatsBought) !== undefined;
    if (isPoolFull && this.#random.chance(0.3)) return this.#crashAndRestart(program);
    const step = this.#random.pick(['quit', 'quit', 'quit', 'checkin', 'swap', 'swap', 'crash', 'second'] as const);
    switch (step) {
      case 'quit':
        return program.quit();
      case 'checkin':
        return program.checkin();
      case 'swap':
        await program.checkin();
        return this.#roamWithChance(0.5).then(() => program.checkout());
      case 'crash':
        return this.#crashAndRestart(program);
      case 'second':
        return this.startWork();
    }
  }

  async #crashAndRestart(program: Program): Promise<void> {
    program.crash();
    await (this.#random.chance(0.6) ? this.#pass(0, 300) : this.#pass(1_000, 20_000));
    await this.startWork();
  }

  async #roam(): Promise<void> {
    await this.#roamWithChance(1);
    if (this.#random.chance(0.7)) await this.#goOn();
  }

  async #roamWithChance(chance: number): Promise<void> {
    if (!this.#random.chance(chance)) return;
    this.#scene.findings.count('changes of network');
    this.#computer.changeNetwork('working');
    await this.#pass(0, 8_000);
  }

  async #nap(): Promise<void> {
    this.#computer.sleep();
    await this.#passAbsence();
    await this.#wakeUp();
  }

  async #wakeUp(): Promise<void> {
    this.#scene.findings.count('sleeps');
    if (this.#random.chance(0.6)) this.#computer.changeNetwork('working');
    this.#computer.wake();
    await this.#pass(0, 40_000);
    if (this.#random.chance(0.5)) await this.#goOn();
  }

  async #meetBadNetwork(): Promise<void> {
    this.#scene.findings.count('bad networks');
    this.#computer.changeNetwork(this.#random.pick(['dead', 'loginPage', 'loginPage', 'silentGateway']));
    if (this.#random.chance(0.5)) await this.#goOn();
    await this.#passAbsence();
    this.#computer.changeNetwork('working');
    await this.#pass(0, 30_000);
    if (this.#random.chance(0.5)) await this.#goOn();
  }

  /** An absence may end within the lease, within the reclaim timeout, or after it. */
  #passAbsence(): Promise<void> {
    const { holdMs } = this.#scene.knowledge;
    return this.#random.chance(0.6) ? this.#pass(5_000, holdMs / 4) : this.#pass(holdMs / 4, 1.3 * holdMs);
  }

  #pass(minMs: number, maxMs: number): Promise<void> {
    return this.#scene.timeline.pass(this.#random.between(minMs, Math.floor(maxMs)));
  }
}
