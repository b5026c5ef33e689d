import type { CapableWorld, ConsensusCapabilities } from './consensus-world.ts';
import type { Life } from './triad.ts';

/** A failure of the connection to the store, or of the store itself. */
export interface StoreFault {
  /** Completes "after …" in the name of a case. */
  readonly name: string;
  readonly need: keyof ConsensusCapabilities;
  /** Calls `begin`, and lets the fault hit the calls that `server` then makes. Resolves when the fault has ended. */
  inject(world: CapableWorld, server: Life['server'], begin: () => void): Promise<void>;
}

/** What a broken connection loses. */
export type Loss = 'request' | 'answer';

const momentOf = { request: 'beforeCall', answer: 'afterCall' } as const;

function brokenConnection(loss: Loss): StoreFault {
  return {
    name: `a lost ${loss}`,
    need: 'canBreak',
    async inject(world, server, begin) {
      const broken = server.breakConnection(momentOf[loss]);
      begin();
      await world.run(broken);
    },
  };
}

/** The server's requests take effect, but it hears nothing until its term has ended. */
export const longSilence: StoreFault = {
  name: 'a silence that ends the term',
  need: 'canCutOff',
  async inject(world, server, begin) {
    server.cutOff('answers');
    begin();
    await world.pass(2 * world.timing.electionTimeoutMaxMs);
    server.heal();
  },
};

/** Outlasts the 30 s that leases, sessions and retry budgets commonly have. */
const longOutageMsDefault = 35_000;

/** How long the store must be down for everything in it to expire. */
export function longOutageMsOf(world: CapableWorld): number {
  return world.longOutageMs ?? longOutageMsDefault;
}

function outage(
  name: string,
  need: StoreFault['need'],
  end: 'stopStore' | 'crashStore',
  downMsOf = (world: CapableWorld): number => world.timing.roundMs,
): StoreFault {
  return {
    name,
    need,
    async inject(world, _server, begin) {
      begin();
      await world.pass(1);
      await whileDown(world, end, () => world.pass(downMsOf(world)));
    },
  };
}

/** Hits a later call of an operation, such as the `COMMIT` of a transaction. Also needs `canDelay`. */
export function lostInCall(loss: Loss, call: number): StoreFault {
  return {
    name: `a lost ${loss} in call ${call}`,
    need: 'canBreak',
    async inject(world, server, begin) {
      server.holdRequests();
      begin();
      for (let passed = 1; passed < call; passed++) {
        await world.pass(world.timing.roundMs / 4);
        server.releaseRequests();
        server.holdRequests();
      }
      await world.pass(world.timing.roundMs / 4);
      const broken = server.breakConnection(momentOf[loss]);
      server.releaseRequests();
      await world.run(broken);
    },
  };
}

/** The faults that hit one server. Every kind of engine can suffer them. */
export const connectionFaults: readonly StoreFault[] = [brokenConnection('request'), brokenConnection('answer')];

/** Keeps the store down for longer than any lease. */
export const longOutage: StoreFault = outage('a long outage of the store', 'canRestart', 'stopStore', longOutageMsOf);

/** The faults that a world can be asked for: only a shared log has a store that can be down. */
export function storeFaultsFor({ isShared }: ConsensusCapabilities): readonly StoreFault[] {
  if (!isShared) return connectionFaults;
  return [
    ...connectionFaults,
    outage('a restart of the store', 'canRestart', 'stopStore'),
    outage('a crash of the store', 'canCrash', 'crashStore'),
  ];
}

/** Runs `body` while the store is down. Starts the store even if `body` fails, since later cases may use it. */
export async function whileDown<Value>(
  world: CapableWorld,
  end: 'stopStore' | 'crashStore',
  body: () => Promise<Value>,
): Promise<Value> {
  await world.run(world[end]());
  try {
    return await body();
  } finally {
    await world.run(world.startStore());
  }
}
