import type { Connection, TransportFactory } from '@lic/interfaces';
import { memoryLimits } from '@lic/replication/internal/in-memory';
import { RateLimitedConnection, type RateLimits } from './rate-limited-connection.ts';

/** Options of {@link rateLimitedTransport}. Limits have the defaults of the memory transport. */
export interface RateLimitOptions extends Partial<Omit<RateLimits, 'bytesPerSecond'>> {
  /** The bandwidth of each connection. Only the payload of frames counts. */
  readonly bytesPerSecond: number;
}

/**
 * Limits the bandwidth of any transport's connections. Excess frames are buffered, with backpressure through `send` and
 * `drained`. Only sending is limited: wrap both sides to limit both directions.
 */
export function rateLimitedTransport(factory: TransportFactory, options: RateLimitOptions): TransportFactory {
  const limits: RateLimits = { ...memoryLimits, ...options };
  return (context) => {
    const inner = factory(context);
    const slow = (connection: Connection): Connection => new RateLimitedConnection(connection, limits, context.runtime);
    return {
      schemes: inner.schemes,
      dial: async (address, dialOptions) => slow(await inner.dial(address, dialOptions)),
      listen: (address, listenOptions) =>
        inner.listen(address, {
          ...listenOptions,
          onConnection: (connection) => listenOptions.onConnection(slow(connection)),
        }),
    };
  };
}
