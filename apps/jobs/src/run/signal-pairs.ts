import type { Runtime } from '@lic/interfaces';

/** A scheduler that signals a job's processes one by one reaches all of them in this time. */
export const pairingMs = 50;

/** The two processes that stand for a program. */
type Receiver = 'proxy' | 'parent';

type Addressee = 'group' | 'process';

interface Received {
  readonly signal: NodeJS.Signals;
  readonly by: Receiver;
  decide(addressee: Addressee): void;
}

/**
 * Tells a signal to the process group from a signal to one process, which Node can't see. The former reaches both this
 * process and the program's parent.
 */
export class SignalPairs {
  readonly #runtime: Runtime;
  readonly #flush: () => Promise<void>;
  readonly #unpaired = new Set<Received>();

  /** `flush` resolves when the parent has reported every signal that it has received so far. */
  constructor(runtime: Runtime, flush: () => Promise<void>) {
    this.#runtime = runtime;
    this.#flush = flush;
  }

  /** Resolves to where a signal was sent that one of the two processes has received. */
  async addresseeOf(signal: NodeJS.Signals, by: Receiver): Promise<Addressee> {
    const twin = [...this.#unpaired].find((other) => other.signal === signal && other.by !== by);
    if (twin !== undefined) {
      this.#unpaired.delete(twin);
      twin.decide('group');
      return 'group';
    }
    return new Promise((decide) => {
      const received = { signal, by, decide };
      this.#unpaired.add(received);
      const expire = async (): Promise<void> => {
        // On a busy machine, the parent may not have run yet.
        await this.#flush();
        if (this.#unpaired.delete(received)) decide('process');
      };
      this.#runtime.setTimer(pairingMs, () => void expire(), { keepAlive: false });
    });
  }
}
