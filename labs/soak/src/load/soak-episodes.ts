import { type Episode, type FaultKind, planEpisodes } from '@lic/fault-lab/nemesis/plan';
import { seededRandom } from '@lic/runtime/internal/virtual';

/** Faults that end a server's process, and so erase its leaks. */
const endsServers: ReadonlySet<FaultKind> = new Set([
  'kill',
  'powerCut',
  'clockOff',
  'restored',
  'emptied',
  'damaged',
] satisfies FaultKind[]);

/** The fault-free time between episodes. */
const pauseMs = { min: 10_000, max: 40_000 };

/** The faults of a soak: the usual episodes, each followed by a pause in which thousands of clients reconnect. */
export function* soakEpisodes(seed: number, clientHosts: readonly string[]): Generator<Episode, never> {
  const random = seededRandom(seed).fork('soak');
  for (const episode of planEpisodes(seed, clientHosts))
    yield { ...episode, pauseMs: random.between(pauseMs.min, pauseMs.max) };
  throw new Error('the plan is endless');
}

/**
 * The same without faults that end a server's process, so that leaks add up. Only the last client host is killed, so
 * the first one shows leaks in the client.
 */
export function* steadyEpisodes(seed: number, clientHosts: readonly string[]): Generator<Episode, never> {
  const mortal = clientHosts.at(-1) as string;
  for (const episode of soakEpisodes(seed, clientHosts)) {
    const faults = episode.faults
      .filter(({ kind }) => !endsServers.has(kind))
      .map((fault) => {
        if (fault.kind === 'killClients') return { ...fault, host: mortal };
        // Otherwise the server would be restarted on its full disk.
        return fault.kind === 'diskFull' ? { ...fault, restarts: false } : fault;
      });
    if (faults.length > 0) yield { ...episode, faults };
  }
  throw new Error('the plan is endless');
}
