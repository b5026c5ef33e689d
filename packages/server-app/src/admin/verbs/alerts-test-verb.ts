import { errorMessage, isLicError, type PeerId } from '@lic/interfaces';
import * as z from 'zod';
import { sendLimits } from '../../observe/alerts/alert-sender.ts';
import type { Verb } from './verbs.ts';

const resultsSchema = z.array(z.object({ to: z.string().nullable(), error: z.string().nullable() }));
/** How long a server may take beyond the time of its receivers, ms. */
const marginMs = 1_000;

/** Every server sends a test, since each may become the sender, and has its own configuration and routes. */
export const alertsTest: Verb<'alertsTest'> = async ({ alerts, roster, calls, self }) => {
  const testAt = async (id: PeerId): Promise<z.infer<typeof resultsSchema>> => {
    try {
      const asked = id === self ? alerts.test() : calls.call(id, 'alerts.test', null, sendLimits.testMs + marginMs);
      const results = resultsSchema.parse(await asked);
      return results.length > 0
        ? results
        : [{ to: null, error: "No alert receivers are configured in the server's `alerts` setting." }];
    } catch (error) {
      return [
        {
          to: null,
          error: isLicError(error, 'PEER_UNREACHABLE') ? 'The server did not respond.' : errorMessage(error),
        },
      ];
    }
  };
  const byServer = roster.servers.map(async ({ id, name }) =>
    (await testAt(id)).map((one) => ({ server: name, ...one })),
  );
  const tests = (await Promise.all(byServer)).flat();
  const failed = tests.filter(({ error }) => error !== null).length;
  return {
    message:
      failed === 0 ? 'Every server sent a test alert to its receivers.' : `${failed} of ${tests.length} tests failed.`,
    result: { tests, failed },
  };
};
