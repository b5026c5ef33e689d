import { ed25519Scheme, type LedgerSettings } from '@lic/core';
import { defaultSettings, defaultTiming } from '@lic/core/internal';
import type { ConsensusTiming, LogFields, Logger, Runtime, SignatureScheme } from '@lic/interfaces';
import { runtime as realRuntime } from '@lic/runtime';
import type { DiskServerOptions, SharedServerOptions } from './server-options.ts';

/** The options that a running server needs, and that `createServer` fills in. */
interface DefaultedOptions {
  /** Default: the real clocks, timers and randomness. */
  readonly runtime?: Runtime | undefined;
  /** Default: warnings and errors go to standard error. */
  readonly logger?: Logger | undefined;
  /** The signature scheme of the identity keys. Default: Ed25519. */
  readonly scheme?: SignatureScheme | undefined;
  /** The token that admin requests need. May be a getter. Default: a random token that nobody learns. */
  readonly adminToken?: string | undefined;
  /** Default: that of `lic serve`, the profile `lan`. */
  readonly timing?: ConsensusTiming | undefined;
  /** The initial replicated settings, used when the triad forms. Each has the default of `lic serve`. */
  readonly settings?: Partial<LedgerSettings> | undefined;
}

/** What `createServer` takes: `ServerOptions`, in which the options with a default may be left out. */
export type CreateServerOptions = DefaultedOptions &
  (Omit<DiskServerOptions, keyof DefaultedOptions> | Omit<SharedServerOptions, keyof DefaultedOptions>);

const adminTokenBytes = 32;

/** The values that complete `given`. A given `adminToken` is not among them, because it may be a getter. */
export function completionOf(given: DefaultedOptions) {
  const { runtime = realRuntime, logger = warningLogger(), scheme = ed25519Scheme, timing = defaultTiming } = given;
  const givenSettings = Object.entries(given.settings ?? {}).filter(([, value]) => value !== undefined);
  const settings: LedgerSettings = { ...defaultSettings, ...Object.fromEntries(givenSettings) };
  const values = { runtime, logger, scheme, timing, settings };
  if (given.adminToken !== undefined) return values;
  // A given runtime may be a virtual one, whose random bytes can be predicted.
  return { ...values, adminToken: Buffer.from(realRuntime.random(adminTokenBytes)).toString('base64url') };
}

/** A silent default would hide why a server retries its start, or has lost its redundancy. */
function warningLogger(common: LogFields = {}): Logger {
  const writer = (level: string) => (message: string, fields?: LogFields) =>
    // biome-ignore lint/suspicious/noConsole: unlike process.stderr, the console survives a closed pipe.
    console.error('lic %s: %s', level, message, { ...common, ...fields });
  return {
    debug: () => {},
    info: () => {},
    warn: writer('warning'),
    error: writer('error'),
    child: (fields) => warningLogger({ ...common, ...fields }),
  };
}
