import type { Grant } from '@lic/client';
import { until } from '@lic/support/waiting';

/** Records the resumes and losses of grants that a test keeps. */
export class GrantWatch {
  readonly grants: Grant[] = [];
  readonly losses: string[] = [];
  #resumed = new Set<string>();

  add(grant: Grant): void {
    this.grants.push(grant);
    grant.on('resumed', () => this.#resumed.add(grant.id));
    grant.on('lost', () => this.losses.push(`${grant.id} was lost`));
    grant.on('ended', ({ code }) => this.losses.push(`${grant.id} ended: ${code}`));
  }

  forgetResumes(): void {
    this.#resumed = new Set();
  }

  /** Injects a fault, and waits until every grant has resumed. */
  async resumeAfter(inject: () => unknown): Promise<void> {
    this.forgetResumes();
    await inject();
    await this.allResumed();
  }

  /** Waits until every grant has resumed since {@link forgetResumes}. Throws as soon as one is lost. */
  async allResumed(): Promise<void> {
    const isOver = () => this.#resumed.size === this.grants.length || this.losses.length > 0;
    await until('every grant has resumed', async () => isOver() || undefined);
    if (this.losses.length > 0) throw new Error(`not every grant has resumed: ${this.losses.join(', ')}`);
  }
}
