import type { Runtime } from '@lic/interfaces';
import type { ClientMessage } from '@lic/protocol';
import type { ClientLink } from '../../edge/clients/client-link.ts';

/** How long a request waits for the client's answer, ms. */
const answerMsMax = 2_000;

type Settle = (ended: readonly number[]) => void;

/** Asks clients which processes of their machine have ended. */
export class ProcessQuestions {
  readonly #runtime: Pick<Runtime, 'setTimer'>;
  /** The open questions of each connection, by their number. */
  readonly #open = new Map<ClientLink, Map<number, Settle>>();
  #lastNumber = 0;

  constructor(runtime: Pick<Runtime, 'setTimer'>) {
    this.#runtime = runtime;
  }

  /** Resolves with those of `ids` that the client says have ended, or with none if it does not answer in time. */
  ask(link: ClientLink, ids: readonly number[]): Promise<readonly number[]> {
    const number = ++this.#lastNumber;
    const questions = this.#open.get(link) ?? new Map<number, Settle>();
    this.#open.set(link, questions);
    return new Promise((resolve) => {
      const timer = this.#runtime.setTimer(answerMsMax, () => settle([]), { keepAlive: false });
      const settle: Settle = (ended) => {
        timer.cancel();
        questions.delete(number);
        if (questions.size === 0) this.#open.delete(link);
        resolve(ids.filter((id) => ended.includes(id)));
      };
      questions.set(number, settle);
      link.send({ t: 'checkProcesses', number, ids: [...ids] });
    });
  }

  /** Takes an answer. It counts only on the connection that was asked. */
  answered(link: ClientLink, { number, ids }: Extract<ClientMessage, { t: 'processesEnded' }>): void {
    this.#open.get(link)?.get(number)?.(ids);
  }

  linkClosed(link: ClientLink): void {
    for (const settle of this.#open.get(link)?.values() ?? []) settle([]);
  }

  stop(): void {
    for (const link of this.#open.keys()) this.linkClosed(link);
  }
}
