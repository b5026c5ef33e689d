import type { Runtime } from '@lic/interfaces';
import { limits } from '@lic/overload';

const { windowMs, verbsMax } = limits.roleRefusals;

interface Window {
  readonly startMs: number;
  readonly verbs: Set<string>;
}

/** Chooses the requests beyond a role that are recorded, so that a script in a loop can't flood the usage record. */
export class RoleRefusals {
  readonly #runtime: Pick<Runtime, 'monotonic'>;
  /** By the administrator's name, because each sign-in has a new key. */
  readonly #windows = new Map<string, Window>();

  constructor(runtime: Pick<Runtime, 'monotonic'>) {
    this.#runtime = runtime;
  }

  /** Counts a refusal, and returns whether to record it. */
  admit(name: string, verb: string): boolean {
    const nowMs = this.#runtime.monotonic();
    for (const [one, { startMs }] of this.#windows) if (nowMs - startMs >= windowMs) this.#windows.delete(one);
    const window = this.#windows.get(name) ?? { startMs: nowMs, verbs: new Set<string>() };
    if (window.verbs.has(verb) || window.verbs.size >= verbsMax) return false;
    window.verbs.add(verb);
    this.#windows.set(name, window);
    return true;
  }
}
