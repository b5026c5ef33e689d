import { boundedLogger } from '@lic/overload/internal';
import { checkOptions, unknownOptions } from '../options/check-options.ts';
import { type CreateServerOptions, completionOf } from '../options/default-options.ts';
import type { ServerOptions } from '../options/server-options.ts';
import type { Server } from './public-interface.ts';
import { ServerSupervisor } from './supervisor.ts';

/**
 * Composes a license server (docs/run/custom/build-a-server.md). Nothing happens before {@link Server.start}.
 *
 * @throws `OPTION_INVALID`, which names each missing or wrong option.
 */
export function createServer(options: CreateServerOptions): Server;
/** Composes a license server from complete options. `Parameters<typeof createServer>` gives this signature. */
export function createServer(options: ServerOptions): Server;
export function createServer(options: CreateServerOptions): Server {
  checkOptions(options);
  const completion = completionOf(options);
  const logger = boundedLogger(completion.logger, completion.runtime);
  const unknown = unknownOptions(options);
  if (unknown.length > 0) logger.warn('createServer ignores unknown options', { options: unknown });
  // Copies getters as getters, since the configuration may be reloaded while the server runs.
  const properties: PropertyDescriptorMap = {
    ...Object.getOwnPropertyDescriptors(options),
    ...Object.getOwnPropertyDescriptors({ ...completion, logger }),
  };
  return new ServerSupervisor(Object.defineProperties({}, properties) as ServerOptions);
}
