/** Lets the players of a scenario share the steps that affect them all, such as the kill of a server. */
export class Rendezvous {
  #playing: number;
  #arrived: { readonly step: () => Promise<unknown>; readonly resolve: (done: Promise<unknown>) => void }[] = [];

  constructor(players: number) {
    this.#playing = players;
  }

  /** Waits for all players, and then runs `step` once for all of them. */
  async together(step: () => Promise<unknown>): Promise<void> {
    await new Promise<unknown>((resolve) => {
      this.#arrived.push({ step, resolve });
      this.#runIfComplete();
    });
  }

  /** A player has finished or failed, so the others don't wait for it. */
  leave(): void {
    this.#playing -= 1;
    this.#runIfComplete();
  }

  #runIfComplete(): void {
    const [first] = this.#arrived;
    if (first === undefined || this.#arrived.length < this.#playing) return;
    const done = first.step();
    for (const { resolve } of this.#arrived.splice(0)) resolve(done);
  }
}
