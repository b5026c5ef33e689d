import type { VirtualRuntime } from '@lic/testkit';
import { promised, type Seat } from '../model/knowledge.ts';
import { Computer, type Scene } from './computer.ts';
import { Habits } from './habits.ts';
import { Program } from './program.ts';

/** How the team's computers find their seats. */
export interface TeamSettings {
  readonly directory: string;
  /** The variables of people's computers, of the runners, and of the administrator's computer. */
  readonly variables: Readonly<Record<'people' | 'runners' | 'administrator', Readonly<Record<string, string>>>>;
}

const tickMs = 1_000;
const verifiedStates = new Set<Seat['state']>(['recentQuit', 'crashedProgram']);
const numbered = (name: string, count: number): string[] => Array.from({ length: count }, (_, at) => name + (at + 1));

/** A dozen people, three runners of CI jobs, and an administrator who looks at the status. */
export class Team {
  readonly administrator: Computer<Program>;
  readonly #scene: Scene;
  readonly #people: readonly Computer<Program>[];
  readonly #runners: readonly Computer<Program>[];
  /** What each computer is busy with. */
  readonly #activities = new Map<Computer<Program>, Promise<void>>();
  /** The seats that must be free, and that the administrator has looked for. */
  readonly #verified = new WeakSet<Seat>();

  constructor(scene: Scene, { directory, variables }: TeamSettings) {
    const computers = (
      kind: Computer<Program>['kind'],
      names: string[],
      role: keyof typeof variables,
    ): Computer<Program>[] =>
      names.map((name) => new Computer<Program>(scene, { name, kind, directory, variables: variables[role] }));
    this.#scene = scene;
    this.#people = [
      ...computers('laptop', numbered('laptop', 9), 'people'),
      ...computers('desktop', numbered('desktop', 3), 'people'),
    ];
    this.#runners = computers('runner', numbered('runner', 3), 'runners');
    const administrator = { name: 'admin', kind: 'desktop', directory, variables: variables.administrator } as const;
    this.administrator = new Computer<Program>(scene, administrator);
  }

  get processes(): VirtualRuntime[] {
    return this.#programs.map(({ process }) => process);
  }

  /** The computers that take seats. */
  get members(): Computer<Program>[] {
    return [...this.#people, ...this.#runners];
  }

  get #programs(): Program[] {
    return [...this.members, this.administrator].flatMap(({ programs }) => [...programs]);
  }

  habitsOf(computer: Computer<Program>): Habits {
    return new Habits(this.#scene, computer);
  }

  /** Whether a computer is awake, and busy with nothing. */
  isAvailable(computer: Computer<Program>): boolean {
    return !computer.isAsleep && !this.#activities.has(computer);
  }

  /** Lets somebody do something now, if their computer is available. */
  async interrupt(computer: Computer<Program>, activity: (habits: Habits) => Promise<void>): Promise<void> {
    if (!this.isAvailable(computer)) return;
    const doing = activity(this.habitsOf(computer));
    this.#occupy(computer, doing);
    await doing;
  }

  /** Plays an episode: people work for as long as `events` last, and then leave. */
  async work(events: () => Promise<void>): Promise<void> {
    let isOver = false;
    const watching = this.#watch(() => isOver);
    await Promise.race([watching, this.#workAndLeave(events)]);
    isOver = true;
    await watching;
    for (const program of this.administrator.programs) await program.quit();
  }

  /** Starts a job, if a runner is free. */
  startJob(): void {
    this.#begin(this.#runners, (habits) => habits.runJob());
  }

  /** Lets somebody who has a borrow return it. */
  startReturn(): void {
    const { nowMs } = this.#scene.knowledge;
    const borrowers = this.#people.filter(({ borrowed, isAsleep }) => !isAsleep && (borrowed?.untilMs ?? 0) > nowMs);
    this.#begin(borrowers, (habits) => habits.borrowOrReturn());
  }

  async showStatus(): Promise<void> {
    await (await this.administratorsProgram()).showStatus();
  }

  async administratorsProgram(): Promise<Program> {
    const [running] = this.administrator.programs;
    return running ?? Program.start(this.#scene, this.administrator);
  }

  async #workAndLeave(events: () => Promise<void>): Promise<void> {
    const { timeline, knowledge } = this.#scene;
    const { random } = timeline.world;
    await this.#arrive();
    let areEventsOver = false;
    const happening = events().finally(() => {
      areEventsOver = true;
    });
    const stir = async (pauseMsMax: number): Promise<void> => {
      this.#begin(this.#candidates(), (habits) => habits.doSomething());
      await timeline.pass(random.between(0, pauseMsMax));
    };
    const working = async (): Promise<void> => {
      for (let left = random.between(8, 16); left > 0; left--) await stir(10_000);
      while (!areEventsOver) await stir(30_000);
    };
    await Promise.all([happening, working()]);
    await Promise.all(this.#activities.values());
    await Promise.all(this.#people.map((computer) => this.habitsOf(computer).leave()));
    // A server does not count a skip towards a hold, since it takes the skip for a stall of its own.
    await timeline.pass(promised.freeAfterQuitMs + promised.slackMs);
    while (knowledge.isHoldRunning) await timeline.pass(tickMs);
  }

  /** The first request after the quiet hours meets servers that have been idle. */
  async #arrive(): Promise<void> {
    const { random } = this.#scene.timeline.world;
    const awake = this.#people.filter(({ isAsleep }) => !isAsleep);
    const first = random.pick(['status', 'borrow', 'checkout']);
    if (first === 'status') await this.showStatus();
    if (first === 'borrow') await this.habitsOf(random.pick(awake)).borrowOrReturn();
    for (let count = random.between(1, 3); count > 0; count--) this.#begin(awake, (habits) => habits.startWork());
  }

  /** Most of what happens, happens to those who have a program open. */
  #candidates(): readonly Computer<Program>[] {
    const { random } = this.#scene.timeline.world;
    if (random.chance(0.1)) return this.#runners;
    const working = this.#people.filter((one) => one.programs.size > 0 && !this.#activities.has(one));
    return working.length > 0 && random.chance(0.7) ? working : this.#people;
  }

  #begin(candidates: readonly Computer<Program>[], activity: (habits: Habits) => Promise<void>): void {
    const idle = candidates.filter((computer) => !this.#activities.has(computer));
    if (idle.length === 0) return;
    const computer = this.#scene.timeline.world.random.pick(idle);
    this.#occupy(computer, activity(this.habitsOf(computer)));
  }

  #occupy(computer: Computer<Program>, activity: Promise<void>): void {
    this.#activities.set(computer, activity);
    // An activity that has failed stays in the map, so that the end of the episode throws its error.
    activity.then(
      () => this.#activities.delete(computer),
      () => {},
    );
  }

  async #watch(isOver: () => boolean): Promise<void> {
    const { timeline, knowledge } = this.#scene;
    while (!isOver() || this.#activities.has(this.administrator)) {
      for (const program of this.#programs) program.update();
      knowledge.update();
      this.#verifyQuits();
      await timeline.pass(tickMs);
    }
  }

  /** The administrator looks at the status as soon as the seat of a quit or a crash must be free. */
  #verifyQuits(): void {
    const { knowledge } = this.#scene;
    const { nowMs, serverDown, moving, hasLapsed } = knowledge;
    if (serverDown.isOn || moving.isOn || hasLapsed || this.#activities.has(this.administrator)) return;
    const due = knowledge
      .seatsSince(nowMs - knowledge.holdMs)
      .filter((seat) => verifiedStates.has(seat.state) && seat.untilMs <= nowMs && !this.#verified.has(seat));
    for (const seat of due) this.#verified.add(seat);
    if (due.length > 0) this.#occupy(this.administrator, this.showStatus());
  }
}
