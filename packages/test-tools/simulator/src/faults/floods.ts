import type { Runtime } from '@lic/interfaces';
import { base64url } from '../cluster/scripted-link.ts';
import type { FloodFault } from './fault-kinds.ts';
import type { FloodOptions } from './flooder.ts';

/** Elements of a long array: half a megabyte of JSON. */
const hugeElements = 260_000;
/** Longer than any flood. */
const waitMs = 60_000;

/** The floods that need no license: of valid and of invalid messages. `full`: a feature with no seat left. */
export function floodOptions(full: string): Readonly<Record<FloodFault, FloodOptions>> {
  const status = (): string => JSON.stringify({ t: 'status', id: 1 });
  const huge = JSON.stringify(Array.from({ length: hugeElements }, () => 1));
  return {
    floodStatus: { say: status, messages: 100 },
    floodDeaf: { say: status, messages: 50, connections: 4, isDeaf: true },
    floodConnections: { say: status, messages: 1, connections: 50, isFleeting: true },
    floodSessions: { say: (runtime) => checkout(runtime, { feature: 'nothing' }), messages: 20 },
    floodQueue: { say: (runtime) => checkout(runtime, { feature: full, waitMs }), messages: 20 },
    floodReturns: {
      say: (runtime) => JSON.stringify({ t: 'return', id: 1, borrow: base64url(runtime.random(16)) }),
      messages: 20,
    },
    floodNonsense: { say: () => '{"t":"nonsense"}', messages: 100, connections: 4 },
    floodHuge: { say: () => huge, messages: 1, connections: 2 },
  };
}

/** The fields that make a message the first request of a new session. */
function checkout(runtime: Runtime, wanted: { readonly feature: string; readonly waitMs?: number }): string {
  const opening = { secret: base64url(runtime.random(32)), user: 'nobody', host: 'nowhere' };
  const request = { id: 1, session: base64url(runtime.random(16)), seq: 1, awaited: 1, attempt: 1, epoch: 0, opening };
  return JSON.stringify({ t: 'checkout', ...request, count: 1, ...wanted });
}
