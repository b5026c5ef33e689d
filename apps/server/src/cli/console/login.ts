import type { ServerConnection } from '@lic/client';
import { printError } from '@lic/common/src/output/print.ts';
import { momentText } from '@lic/common/src/output/readable.ts';
import { type AdminOptions, printAnswer, reportingRefusals } from '@lic/common/src/remote/admin.ts';
import { askAdmin, connect, unwrapped } from '@lic/common/src/remote/requests.ts';
import { findSignIn, forgetSignIn, type SavedSignIn, saveSignIn } from '@lic/common/src/remote/saved-sign-ins.ts';
import {
  type Access,
  hostedSeatsOf,
  type KnownServer,
  listServers,
  resolveAccess,
} from '@lic/common/src/remote/server-list.ts';
import { isServerTooOld } from '@lic/common/src/remote/server-release.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import { adminKeyOf, parseBySchema } from '@lic/core/internal';
import { errorMessage, isLicError, LicError } from '@lic/interfaces';
import type { AdminRequest } from '@lic/protocol';
import { callerSchema } from '@lic/protocol/internal/api';
import { hostedLogin, hostedLogout, serviceToLogInAt } from './hosted-login.ts';
import { type LoginFlow, randomText, signInByDevice, signInByRedirect } from './login-flows.ts';

/** Options of `lic login`. */
export interface LoginOptions extends AdminOptions {
  readonly device?: boolean;
  readonly open: boolean;
}

/** `lic login`: signs in at the identity provider, and saves a new secret for the triad. Hosted seats have none. */
export async function login(options: LoginOptions): Promise<number> {
  const url = options.device === true ? undefined : await serviceToLogInAt(options);
  if (url !== undefined) return hostedLogin(url, options);
  if (options.tokenFile !== undefined)
    throw usageError('lic login accepts --token-file only for hosted seats: add --activation URL.');
  const [servers, access] = [await listServers(options), await resolveAccess(options)];
  return reportingRefusals(options, async () => {
    const { server, loginRedirect, known } = await findServer(servers, access);
    const secret = randomText();
    const flow: LoginFlow = {
      key: (await adminKeyOf(secret)).publicKey,
      ask: (request) => withConnection(server, access, (connection) => resultOf(connection, request)),
    };
    const { name, role, until } = await (options.device === true
      ? signInByDevice(flow)
      : signInByRedirect(flow, { loginRedirect, open: options.open }));
    const addresses = [...new Set([server.address, ...known])];
    const earlier = await findSignIn(addresses);
    await saveSignIn({ secret, name, until, addresses });
    // If this fails, the earlier sign-in expires automatically.
    if (earlier !== undefined) await signOut([server], access, earlier).catch(() => {});
    const message = `${name} is signed in as ${role} until ${momentText(until)}.`;
    printAnswer({ message, result: { name, role, until } }, options, () => {});
    if (servers.some(({ token }) => token !== undefined))
      printError('Note: LIC_ADMIN_TOKEN and an admin.token file in --dir take precedence over this sign-in.');
    return 0;
  });
}

/** `lic logout`: ends the sign-in at the servers, and deletes its secret even if they can't be reached. */
export async function logout(options: Omit<AdminOptions, 'tokenFile'>): Promise<number> {
  const profile = (await hostedSeatsOf(options))?.profile;
  if (profile !== undefined) return hostedLogout(profile, options);
  const [servers, access] = [await listServers(options), await resolveAccess(options)];
  const addresses = servers.map(({ address }) => address);
  const saved = await findSignIn(addresses);
  await forgetSignIn(addresses);
  return reportingRefusals(options, async () => {
    if (saved !== undefined)
      await signOut(servers, access, saved).catch((cause: unknown) => {
        if (isLicError(cause, 'UNAUTHORIZED')) return;
        const message = `The secret was deleted, but the sign-in may stay valid until ${momentText(saved.until)}. ${errorMessage(cause)}`;
        throw new LicError('ADMIN_FAILED', message, { cause });
      });
    const message = saved === undefined ? 'You are not signed in to these servers.' : `${saved.name} is signed out.`;
    printAnswer({ message, result: { name: saved?.name ?? null } }, options, () => {});
    return 0;
  });
}

function signOut(servers: readonly KnownServer[], access: Access, { secret: token }: SavedSignIn) {
  return askAdmin(
    servers.map((server) => ({ ...server, token })),
    access,
    { verb: 'signOut' },
  );
}

/** The first server that offers sign-in and knows a leader. The whole sign-in goes through it. */
async function findServer(servers: readonly KnownServer[], access: Access) {
  const errors: unknown[] = [];
  for (const server of servers) {
    try {
      return { server, ...(await withConnection(server, access, offerOf)) };
    } catch (error) {
      errors.push(error);
    }
  }
  // An answer is more helpful than a failed connection.
  const refusal = errors.find((error) => isLicError(error, 'SIGN_IN_NOT_CONFIGURED') || isLicError(error, 'NO_QUORUM'));
  throw refusal ?? errors.find(isServerTooOld) ?? errors[0];
}

async function offerOf(connection: ServerConnection) {
  const { signIn } = parseBySchema(callerSchema, await resultOf(connection, { verb: 'me' }));
  if (signIn === undefined) throw notOffered();
  const { control, servers } = connection.welcome;
  if (control === null)
    throw new LicError(
      'NO_QUORUM',
      "Sign-in requires a leader. Check `lic status`, or use an administrator's secret instead.",
    );
  return { loginRedirect: signIn.loginRedirect, known: servers.flatMap(({ addresses }) => addresses) };
}

const notOffered = (): LicError =>
  new LicError(
    'SIGN_IN_NOT_CONFIGURED',
    'These servers do not support sign-in: `signIn` is not configured. Use --token-file.',
  );

async function resultOf(connection: ServerConnection, request: AdminRequest): Promise<unknown> {
  return (await connection.admin(request)).result;
}

/** Each request has its own connection, since a person may take minutes between them. */
async function withConnection<Result>(
  server: KnownServer,
  access: Access,
  use: (connection: ServerConnection) => Promise<Result>,
): Promise<Result> {
  await using connection = await connect(server, access);
  return await use(connection).catch((error: unknown) => {
    throw unwrapped(error);
  });
}
