import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { VirtualRuntime } from '@lic/testkit';
import { borrowStore } from '../../cluster/borrow-store.ts';
import { Machine } from '../../workload/machine.ts';
import type { Findings } from '../model/findings.ts';
import type { Knowledge, Seat } from '../model/knowledge.ts';
import { Period } from '../model/period.ts';
import type { TeamKey } from '../model/team-key.ts';
import type { Surroundings } from '../world/hosting-process.ts';
import type { Uplink } from '../world/internet.ts';

/** Everything that the team's people and programs deal with. */
export interface Scene extends Surroundings {
  readonly knowledge: Knowledge;
  readonly findings: Findings;
}

interface ComputerOptions {
  readonly name: string;
  readonly kind: 'desktop' | 'laptop' | 'runner';
  /** The directory for the homes of all computers. */
  readonly directory: string;
  readonly variables: Readonly<Record<string, string>>;
}

/** What a computer does to the programs that run on it. */
interface Running {
  readonly process: VirtualRuntime;
  silence(): void;
  suspend(): void;
}

/** A person's computer, or a runner of CI jobs. */
export class Computer<Program extends Running> {
  readonly name: string;
  readonly kind: ComputerOptions['kind'];
  readonly environment: Record<string, string>;
  /** The keys that were entered on it, oldest first. */
  readonly keys: TeamKey[] = [];
  readonly machine: Machine;
  readonly programs = new Set<Program>();
  readonly borrowStore = borrowStore();
  /** The seat of the borrow that its user has not returned. */
  borrowed: Seat | undefined;
  /** The times in which it sleeps, or has no working network. */
  readonly away: Period;
  /** For how long its monotonic clock has been stopped. */
  stoppedMs = 0;
  /** Counts its programs, to name them. */
  starts = 0;
  #uplink: Uplink = 'working';
  #asleepSinceMs: number | undefined;
  /** Whether its monotonic clock stops during a sleep, as on Linux and macOS. */
  readonly #stopsClock: boolean;
  readonly #scene: Scene;
  readonly #home: string;

  constructor(scene: Scene, { name, kind, directory, variables }: ComputerOptions) {
    this.#scene = scene;
    this.name = name;
    this.kind = kind;
    this.machine = new Machine(name, ({ name: program, isAlive }) => {
      if (!isAlive) scene.knowledge.reportedEnds.push({ computer: name, program, atMs: scene.timeline.nowMs });
    });
    this.away = new Period(scene.timeline);
    this.#stopsClock = scene.timeline.world.random.chance(0.7);
    const home = join(directory, name);
    mkdirSync(home);
    this.#home = home;
    this.environment = { ...variables, HOME: home, USERPROFILE: home, APPDATA: home };
  }

  get uplink(): Uplink {
    return this.#uplink;
  }

  get isAsleep(): boolean {
    return this.#asleepSinceMs !== undefined;
  }

  /** Joins another network, or is forgotten by its NAT. Either way, its open connections go silent. */
  changeNetwork(uplink: Uplink): void {
    this.#scene.timeline.note(`${this.name} changes to a network that is ${uplink}`);
    for (const program of this.programs) program.silence();
    if (this.#uplink === 'working' && uplink !== 'working') this.away.begin();
    if (this.#uplink !== 'working' && uplink === 'working') this.away.end();
    this.#uplink = uplink;
  }

  /**
   * Marks the requests to the office as those of a process that has ended. A client sees that by the process id in the
   * file of the last attempt, but all simulated programs have the id of this process.
   */
  endRunningRequests(): void {
    const names = readdirSync(this.#home, { recursive: true, encoding: 'utf8' });
    for (const name of names.filter((one) => one.endsWith('.attempt'))) {
      const path = join(this.#home, name);
      writeFileSync(path, readFileSync(path, 'utf8').replace(/,"processId":"[^"]*"/, ''));
    }
  }

  sleep(): void {
    this.#scene.timeline.note(`${this.name} sleeps`);
    this.#asleepSinceMs = this.#scene.timeline.nowMs;
    this.away.begin();
    for (const program of this.programs) program.suspend();
  }

  wake(): void {
    const { timeline } = this.#scene;
    if (this.#asleepSinceMs === undefined) return;
    timeline.note(`${this.name} wakes`);
    if (this.#stopsClock) this.stoppedMs += timeline.nowMs - this.#asleepSinceMs;
    this.#asleepSinceMs = undefined;
    this.away.end();
    for (const program of this.programs) program.process.resume();
  }
}
