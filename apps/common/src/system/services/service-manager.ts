/** The service that runs a configuration in the standard place. */
export interface StandardService {
  readonly name: string;
  /** The default data directory. */
  readonly data: string;
}

/** A `foreign` service has the name that lic would use, but lic did not install it. */
export type ServiceState = 'absent' | 'foreign' | 'stopped' | 'running';

/** The command lines that advice prints. `name` is that of a {@link StandardService}. */
export interface ServiceCommands {
  /** Starts the service now and at every boot, even if it has never been installed. */
  enable(name: string): string;
  /** Stops the service, and keeps it stopped after a reboot. */
  disable(name: string): string;
  stop(name: string): string;
  showLog(name: string): string;
  asAdministrator(command: string): string;
  /** For a command whose files the service must be able to use. */
  asServiceAccount(command: string): string;
}

/**
 * How an operating system runs servers as services. `config` is the absolute path of a configuration. The methods
 * that change something throw a `LicError` with the reason.
 */
export interface ServiceManager {
  /** The standard place of the first vendor's configuration. Each further one is `NAME/config.yaml` beside it. */
  readonly firstConfig: string;
  /**
   * Whether `lic service` installs the services. Otherwise a package does, with a sample configuration, so that the
   * standard place exists before any server does.
   */
  readonly isSelfInstalled: boolean;
  /** Undefined for a configuration outside the standard place. Pure. */
  standardService(config: string): StandardService | undefined;
  /** Whether this installation of lic includes what a service needs. A container and the npm package don't. */
  readonly isPackaged: boolean;
  /** Whether it is packaged, and the system's service manager is running. */
  readonly isAvailable: boolean;
  /** Whether this process may change services. */
  isPrivileged(): boolean;
  /** Makes the directory of a configuration safe for secrets. Called before the first one is written. Idempotent. */
  prepare(config: string): void;
  /** Throws if other users can access this key or data directory of a configuration, and `prepare` won't change that. */
  assertPrivate(config: string, path: string): void;
  /** Lets all users read a service's public copy, license or vendor key that has been replaced. Never rejects. */
  keepReadable(path: string): Promise<void>;
  /** Makes the service start at boot. Idempotent. */
  install(config: string): void;
  /** Stops and removes the service, but keeps its keys and data. */
  uninstall(config: string): void;
  /** Returns when the server is ready. */
  start(config: string): void;
  stop(config: string): void;
  state(config: string): ServiceState;
  readonly commands: ServiceCommands;
  /** Parts of messages. */
  readonly words: {
    /** The system's term for a service. */
    readonly service: string;
    /** Who may change services. */
    readonly administrator: string;
    /** The sentence opening that says how to become that user. */
    readonly elevate: string;
  };
  /** How to open those of the TCP ports that the firewall may block; undefined if there are none. Changes nothing. */
  firewallAdvice(ports: readonly number[]): string | undefined;
}
