import { type Logger, silentLogger } from '@lic/interfaces';

/** Short timeouts, so that failovers in tests are quick. */
export const testTiming = { roundMs: 50, electionTimeoutMinMs: 400, electionTimeoutMaxMs: 800 };

/** For tests that wait for no election timeout. With these timeouts a leader survives a busy machine. */
export const patientTiming = { ...testTiming, electionTimeoutMinMs: 5_000, electionTimeoutMaxMs: 6_000 };

/** Prints the engine's log if `LIC_TEST_LOG` is set. */
export function testLogger(id: string): Logger {
  if (process.env['LIC_TEST_LOG'] === undefined) return silentLogger;
  const say = (text: string, fields: object = {}) => {
    const shown = JSON.stringify(fields, (_, value: unknown) => (value instanceof Error ? value.message : value));
    process.stderr.write(`${Date.now() % 1e6} ${id} ${text} ${shown}\n`);
  };
  return { debug: say, info: say, warn: say, error: say, child: () => testLogger(id) };
}
