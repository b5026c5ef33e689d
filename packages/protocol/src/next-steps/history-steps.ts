import { recoverySteps } from './server-steps.ts';
import type { HistorySide, HistorySituation, ServerSituation } from './situation.ts';
import type { Step } from './step.ts';

/** The steps for servers whose logs differ (guarantee M3 Lost disks). */
export function historySteps(history: HistorySituation, servers: readonly ServerSituation[]): readonly Step[] {
  if (history.kind === 'unelected') return recoverySteps(history.newest, 'newestData', servers);
  if (history.kind === 'discarded') return [{ action: 'acceptRollback', server: history.kept, why: 'otherHistory' }];
  const { sides } = history;
  return sides.flatMap((kept) => {
    const leaving = sides.flatMap((side) => (side === kept ? [] : side.names));
    return keepingSteps(kept, leaving).map((step) => ({ ...step, keeps: kept.names }));
  });
}

function keepingSteps({ names: [server], hasQuorum }: HistorySide, leaving: readonly string[]): readonly Step[] {
  if (server === undefined) return [];
  const why = 'otherHistory';
  if (!hasQuorum) return [{ action: 'recover', server, why }];
  // The time comes first: the last command is refused without it, and the repair can't be undone.
  return [
    { action: 'acceptTime', server, why },
    ...leaving.map((name): Step => ({ action: 'repair', server: name, why })),
    { action: 'acceptRollback', server, why },
  ];
}
