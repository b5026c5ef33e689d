import { LicError } from '@lic/interfaces';

/** The parameters of a URL, with the variable that libpq reads in the place of each. */
const variables = {
  host: 'PGHOST',
  port: 'PGPORT',
  dbname: 'PGDATABASE',
  user: 'PGUSER',
  password: 'PGPASSWORD',
  options: 'PGOPTIONS',
  application_name: 'PGAPPNAME',
  connect_timeout: 'PGCONNECT_TIMEOUT',
  channel_binding: 'PGCHANNELBINDING',
  require_auth: 'PGREQUIREAUTH',
  sslmode: 'PGSSLMODE',
  sslrootcert: 'PGSSLROOTCERT',
  sslcrl: 'PGSSLCRL',
  sslcrldir: 'PGSSLCRLDIR',
  sslcert: 'PGSSLCERT',
  sslkey: 'PGSSLKEY',
  ssl_min_protocol_version: 'PGSSLMINPROTOCOLVERSION',
  target_session_attrs: 'PGTARGETSESSIONATTRS',
  // This name is from pgx. libpq has no pool, and so no variable for it.
  pool_max_conns: undefined,
} as const;

/** The name of a parameter that a URL may have. */
export type ParameterName = keyof typeof variables;

/** The parameters that are given. None is empty. `host` and `port` are lists with commas. */
export type Parameters = Partial<Record<ParameterName, string>>;

/** The variables of a process. */
export type Environment = Readonly<Partial<Record<string, string>>>;

/** The names of all parameters. */
export const parameterNames = Object.keys(variables) as readonly ParameterName[];

/**
 * Completes a URL's parameters from libpq's variables. An empty variable counts as unset.
 *
 * @throws `USAGE` if a variable demands a protection that the driver can't give.
 */
export function withVariables(inUrl: Parameters, env: Environment): Parameters {
  const parameters = { ...inUrl };
  for (const name of parameterNames) {
    const variable = variables[name];
    const value = variable && env[variable];
    if (value) parameters[name] ??= value;
  }

  // libpq still reads this predecessor of PGSSLMODE.
  if (env['PGREQUIRESSL']?.startsWith('1')) parameters.sslmode ??= 'require';

  // A service file overrides the variables, and may be the only place that asks for TLS.
  if (env['PGSERVICE'] && inUrl.sslmode === undefined) {
    throw unsupported('PGSERVICE', "Put the service's settings, with its sslmode, in the database URL");
  }
  if (env['PGGSSENCMODE'] === 'require') throw unsupported('PGGSSENCMODE=require', 'Use sslmode=verify-full');
  if (env['PGSSLCERTMODE'] === 'require') throw unsupported('PGSSLCERTMODE=require', 'Use sslmode=verify-full');
  if (env['PGREQUIREPEER'] && parameters.host?.split(',').some(isSocket)) {
    throw unsupported('PGREQUIREPEER', "Make the socket directory writable only by the server's user");
  }
  return parameters;
}

/** Whether a host is the directory of a Unix socket. */
export function isSocket(host: string): boolean {
  return host.startsWith('/');
}

/** The error for a wrong parameter. `problem` must not quote a value, which may be a part of a password. */
export function invalidUrl(problem: string): LicError {
  return new LicError(
    'USAGE',
    `The database URL, combined with the PG variables, ${problem}. Percent-encode any of @/?&% in a value.`,
  );
}

function unsupported(setting: string, advice: string): LicError {
  return new LicError(
    'USAGE',
    `${setting} is not supported, and ignoring it could weaken the security of the database connection. ${advice}, and unset the variable.`,
  );
}
