import type { Consensus, ConsensusEvents, Runtime, StateMachine } from '@lic/interfaces';
import type { MemoryConsensusWorldOptions } from '../../memory-consensus/memory-consensus-world.ts';

/** Returns options that make a world's engines break a promise. Called for each world. */
export type Breakage = () => MemoryConsensusWorldOptions;

/** Overrides methods of the engine. */
export function engine(change: (inner: Consensus<string>, runtime: Runtime) => Partial<Consensus<string>>): Breakage {
  const wrap = (inner: Consensus<string>, runtime: Runtime): Consensus<string> => ({
    start: (machine) => inner.start(machine),
    propose: (command, options) => inner.propose(command, options),
    readBarrier: (options) => inner.readBarrier(options),
    status: () => inner.status(),
    transferControl: (to) => inner.transferControl(to),
    changeMembers: (members) => inner.changeMembers(members),
    suspend: (why) => inner.suspend(why),
    on: (events) => inner.on(events),
    setElectable: (on) => inner.setElectable(on),
    stop: () => inner.stop(),
    ...change(inner, runtime),
  });
  return () => ({ wrap });
}

/** Intercepts the engine's calls to its state machine. */
export function machine(
  change: (inner: StateMachine<string>, runtime: Runtime) => Partial<StateMachine<string>>,
): Breakage {
  return engine((consensus, runtime) => ({
    start: (inner) =>
      consensus.start({
        prepare: (command) => inner.prepare(command),
        apply: (index, command) => inner.apply(index, command),
        snapshot: () => inner.snapshot(),
        restore: (chunks) => inner.restore(chunks),
        hash: () => inner.hash(),
        ...change(inner, runtime),
      }),
  }));
}

/** Intercepts the engine's events. */
export function events(change: (inner: ConsensusEvents) => ConsensusEvents): Breakage {
  return engine((inner) => ({ on: (listener) => inner.on({ ...listener, ...change(listener) }) }));
}
