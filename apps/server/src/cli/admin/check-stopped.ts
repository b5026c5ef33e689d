import { probeWelcome, stalledText } from '@lic/common/src/remote/probe.ts';
import type { StatusAnswer } from '@lic/common/src/remote/requests.ts';
import { LicError } from '@lic/interfaces';
import type { SilentServers } from './stay-stopped.ts';

/**
 * Throws `code` if a server that a new instance would begin without is running. A server of yet another instance is no
 * obstacle: it is already apart from the founder, and choosing between the two may need this very command.
 *
 * @param answers Of all servers whose addresses the command knows.
 */
export async function checkStopped(
  code: 'RECOVER_NOT_POSSIBLE' | 'FORM_NOT_POSSIBLE',
  { founder, silent }: SilentServers,
  answers: readonly StatusAnswer[],
): Promise<void> {
  if (silent.length === 0) return;
  const probes = await Promise.all(
    answers.map(async (answer) => ({ answer, found: await probeWelcome(answer.server.address) })),
  );
  const stalled = probes
    .filter(({ answer, found }) => found === 'stalled' && 'error' in answer)
    .map(({ answer }) => answer.server.name || answer.server.address);
  if (stalled.length > 0) throw new LicError(code, stalledText(stalled));

  const welcomes = probes.flatMap(({ found }) => (typeof found === 'string' ? [] : [found]));
  const own = welcomes.find(({ server }) => server.name === founder)?.instance ?? null;
  const running = welcomes
    .filter(({ server, instance }) => silent.includes(server.name) && instance !== null)
    .filter(({ instance }) => own === null || instance === own)
    .map(({ server }) => server.name);
  if (running.length === 0) return;
  throw new LicError(
    code,
    `These servers are running and have data, but ${founder} can't reach them: ${running.join(', ')}. Both sides could grant the same seats. Restore the connection, or stop these servers.`,
  );
}
