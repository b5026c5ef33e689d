import type { ConsensusContext, SharedConsensus } from '@lic/interfaces';
import { EngineConsensus } from '@lic/replication';
import type { CustomerLog, LogWriter } from './customer-log.ts';
import { SingleServerEngine } from './single-server-engine.ts';

/** Further proposals fail with `BUSY`. The limits are low, because all customers share the process's memory. */
const inFlightMax = 4_096;
const inFlightBytesMax = 4 * 1_048_576;

/** The engine of a server that is alone on its log. It follows the rules of a shared log, so its key may change. */
export function singleServerConsensus(log: CustomerLog): SharedConsensus {
  return {
    async join({ proposal, signal }) {
      signal.throwIfAborted();
      return log.found(proposal);
    },
    create<Result>(context: ConsensusContext) {
      let opening: Promise<{ readonly writer: LogWriter }> | undefined;
      return new EngineConsensus<Result>({
        context,
        inFlightMax,
        inFlightBytesMax,
        async open(machine, events) {
          const opened = log.open();
          // Only the writer is kept, so that the contents can be collected once they are applied.
          opening = opened.then(({ writer }) => ({ writer }));
          opening.catch(() => {});
          const { contents, writer } = await opened;
          return () => new SingleServerEngine({ context, machine, events, writer }, contents);
        },
        async close() {
          const opened = await opening?.catch(() => undefined);
          await opened?.writer.close();
        },
      });
    },
  };
}
