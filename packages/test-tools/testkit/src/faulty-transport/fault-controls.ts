/** The direction of frames, seen from this transport's connections. */
export type Direction = 'outbound' | 'inbound';

/** Controls the faults of a running `faultyTransport`. All are off at first. */
export interface FaultControls {
  /** Delays every later frame and close by `delayMs`, in order. Default 0. */
  setDelay(direction: Direction, delayMs: number): void;
  /** Holds back all frames in that direction. The wrapped transport's probes continue, so it does not time out. */
  hold(direction: Direction): void;
  /** Delivers the held frames and stops holding. */
  release(direction: Direction): void;
  /** Resets every open connection: both sides see `reset`. Returns their number. */
  dropConnections(): number;
  /** How many connections are open. */
  readonly connectionCount: number;
}

/** One connection, as the controls use it. */
export interface FaultyLink {
  /** Delivers the items that are due and not held. */
  update(direction: Direction): void;
  /** Resets the connection. */
  drop(): void;
}

/** The current faults, which the links read. */
export interface FaultState {
  readonly delayMs: Record<Direction, number>;
  readonly isHeld: Record<Direction, boolean>;
  readonly connections: Set<FaultyLink>;
}

const states = new WeakMap<FaultControls, FaultState>();

/** Returns the state of `controls`. Throws if they are not from `createFaultControls`. */
export function faultStateOf(controls: FaultControls): FaultState {
  const state = states.get(controls);
  if (state === undefined) throw new TypeError('controls come from createFaultControls');
  return state;
}

/** Makes controls, for one or more transports. */
export function createFaultControls(): FaultControls {
  const state: FaultState = {
    delayMs: { inbound: 0, outbound: 0 },
    isHeld: { inbound: false, outbound: false },
    connections: new Set(),
  };
  const controls: FaultControls = {
    setDelay(direction, delayMs) {
      state.delayMs[direction] = delayMs;
    },
    hold(direction) {
      state.isHeld[direction] = true;
    },
    release(direction) {
      state.isHeld[direction] = false;
      for (const connection of state.connections) connection.update(direction);
    },
    dropConnections() {
      const { size } = state.connections;
      for (const connection of [...state.connections]) connection.drop();
      return size;
    },
    get connectionCount() {
      return state.connections.size;
    },
  };
  states.set(controls, state);
  return controls;
}
