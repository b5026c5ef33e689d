import { consensusErrors, type PeerId, type Runtime, type Timer } from '@lic/interfaces';

interface Current {
  readonly to: PeerId;
  readonly resolve: () => void;
  readonly reject: (error: Error) => void;
  /** The timeout for learning of the new leader. It starts when this server steps down. */
  timer: Timer | undefined;
}

/** The leadership transfer that a caller waits for. There is one at a time. */
export class LeadershipTransfer {
  readonly #runtime: Runtime;
  readonly #electionTimeoutMs: number;
  #current: Current | undefined;

  constructor(runtime: Runtime, electionTimeoutMs: number) {
    this.#runtime = runtime;
    this.#electionTimeoutMs = electionTimeoutMs;
  }

  /** The transferee. */
  get target(): PeerId | null {
    return this.#current?.to ?? null;
  }

  /**
   * Begins a leadership transfer if none is pending. Settles when another leader is known, or with `TRANSFER_FAILED`.
   */
  begin(to: PeerId): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#current = { to, resolve, reject, timer: undefined };
    });
  }

  /** Called when this server's role or the known leader may have changed. */
  onLeader(isLeader: boolean, leader: PeerId | null): void {
    const current = this.#current;
    if (current === undefined || isLeader) return;
    if (leader !== null) this.#end()?.resolve();
    else
      current.timer ??= this.#runtime.setTimer(this.#electionTimeoutMs, () => {
        this.fail('this server is no longer the leader, and no other server is known to have taken over');
      });
  }

  fail(why: string): void {
    const current = this.#end();
    current?.reject(consensusErrors.transferFailed(current.to, why));
  }

  #end(): Current | undefined {
    const current = this.#current;
    this.#current = undefined;
    current?.timer?.cancel();
    return current;
  }
}
