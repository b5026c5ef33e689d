import { boundedLogger } from '@lic/overload/internal';
import type { ServerOptions } from '../options/server-options.ts';
import type { Server } from './public-interface.ts';
import { ServerSupervisor } from './supervisor.ts';

/** Composes a license server. Nothing happens before {@link Server.start}. */
export function createServer(options: ServerOptions): Server {
  const logger = boundedLogger(options.logger, options.runtime);
  // Copies getters as getters, since the configuration may be reloaded while the server runs.
  const properties = { ...Object.getOwnPropertyDescriptors(options), logger: { value: logger, enumerable: true } };
  return new ServerSupervisor(Object.defineProperties({}, properties) as ServerOptions);
}
