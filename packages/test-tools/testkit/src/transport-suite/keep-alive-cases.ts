import { expect } from '../suite/expect.ts';
import { itIf } from './optional-cases.ts';
import { connect } from './pair.ts';
import type { CaseContext } from './transport-world.ts';

/** Cases for the effect of a connection on the lifetime of a Node process. */
export function keepAliveCases({ cases, capabilities, withWorld }: CaseContext): void {
  const it = itIf(cases, capabilities, 'keepsProcessAlive');

  cases.describe('the process', () => {
    it(
      'is kept alive by a connection only while setKeepAlive is on',
      'Sets whether this connection keeps the process alive. A new one does.',
      withWorld(async (world) => {
        const { dialed, accepted } = await connect(world);
        // Nothing is awaited between the counts, so only these calls can change them.
        const activeResources = (): number => process.getActiveResourcesInfo().length;
        for (const { connection } of [dialed, accepted]) {
          const initially = activeResources();
          connection.setKeepAlive(false);
          expect(activeResources()).toBeLessThanOrEqual(initially - 1);
          connection.setKeepAlive(true);
          expect(activeResources()).toBe(initially);
        }
      }),
    );
  });
}
