import type { PeerId } from '@lic/interfaces';
import { PeriodicTask } from '@lic/runtime/internal/async';
import * as z from 'zod';
import type { MemberContext } from '../../cluster/replica/context.ts';
import { factsTimeoutMs } from '../../cluster/replica/server-facts.ts';
import type { EndingAges } from './ending-ages.ts';

interface Parts extends Pick<MemberContext, 'runtime' | 'timing' | 'peers' | 'calls'> {
  readonly endingAges: EndingAges;
  /** Called when a grant has turned out to be ending for longer than this server knew. */
  readonly onOlder: (grant: string) => void;
}

const everyMs = 5_000;
/** The size of an answer. Further grants follow once these are settled. */
const agesMax = 256;

const agesSchema = z.array(z.object({ grant: z.string(), origin: z.string(), ageMs: z.number() }));

/**
 * Asks the other servers for the ages of the *ending* grants, while there are any. A restarted server has forgotten them,
 * so leaders that crash in turn would otherwise never finish a hold (guarantee L5 Ending grants).
 */
export class EndingAgeExchange extends PeriodicTask {
  readonly #parts: Parts;

  constructor(parts: Parts) {
    super(parts.runtime, everyMs);
    this.#parts = parts;
    parts.calls.handle('holds.endingAges', () => parts.endingAges.oldest(agesMax));
  }

  protected run(): number {
    const { endingAges, peers } = this.#parts;
    // If a peer is down or does not know the call, the hold only takes longer.
    if (!endingAges.isEmpty) for (const peer of peers.peers()) void this.#ask(peer).catch(() => {});
    return everyMs;
  }

  async #ask(peer: PeerId): Promise<void> {
    const { calls, timing, endingAges, onOlder } = this.#parts;
    const ages = agesSchema.parse(await calls.call(peer, 'holds.endingAges', null, factsTimeoutMs(timing)));
    for (const age of ages) if (endingAges.adopt(age)) onOlder(age.grant);
  }
}
