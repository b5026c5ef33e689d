/** A grant or borrow, as far as its seats are counted. */
interface Seated {
  readonly count: number;
  /** Grants with the same share use the same seats. Together they take as many as the largest of them. */
  readonly share?: string | undefined;
}

/** Counts seats by pool or another key. The seats of a share count once. */
export class SeatCount {
  readonly #seats = new Map<string, number>();
  /** Maps each share to the seat count of its largest grant so far. */
  readonly #shares = new Map<string, number>();

  add(of: string, { count, share }: Seated): void {
    const known = share === undefined ? 0 : (this.#shares.get(share) ?? 0);
    if (share !== undefined) this.#shares.set(share, Math.max(known, count));
    this.#seats.set(of, (this.#seats.get(of) ?? 0) + Math.max(0, count - known));
  }

  seats(): ReadonlyMap<string, number> {
    return this.#seats;
  }
}
