import type { Denial, Ledger, LedgerResult, License } from '@lic/core';
import { featureNames } from '@lic/core/internal';
import type { Consensus, Runtime } from '@lic/interfaces';
import type { ServerMeter } from '../../options/server-meter.ts';

type Proposing = Pick<Consensus<LedgerResult>, 'propose' | 'readBarrier'>;

/** Reports the duration and the outcome of each proposal to a meter. */
export function meteredConsensus(
  consensus: Proposing,
  meter: ServerMeter,
  { runtime, ledger }: { readonly runtime: Runtime; readonly ledger: Pick<Ledger, 'license'> },
): Proposing {
  let license: License | null = null;
  let names: ReadonlySet<string> = new Set();
  const denied = ({ feature, code }: Denial): void => {
    if (license !== ledger.license()) {
      license = ledger.license();
      names = featureNames(license?.features ?? []);
    }
    meter.denied(names.has(feature) ? feature : undefined, code);
  };
  // The events `denied` are of no use here: the ledger joins equal denials, and reports them later.
  const count = ({ reply, events }: LedgerResult): void => {
    if (reply.kind === 'denied') denied(reply.denial);
    for (const event of events) {
      if (event.kind === 'granted' || event.kind === 'borrowed' || event.kind === 'consumed') meter.granted();
      else if (event.kind === 'unqueued' && event.denial !== undefined) denied(event.denial);
    }
  };
  return {
    readBarrier: () => consensus.readBarrier(),
    propose(command) {
      const proposedMs = runtime.monotonic();
      const applied = consensus.propose(command);
      // The caller gets the engine's own promise, so that replies keep their order with and without a meter.
      applied.then(({ result }) => {
        meter.committed(runtime.monotonic() - proposedMs);
        count(result);
      }, ignore);
      return applied;
    },
  };
}

/** The caller handles a failed proposal. */
function ignore(): void {}
