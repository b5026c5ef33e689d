import { createHash } from 'node:crypto';
import { isLoginRedirect } from '@lic/common/src/config/sign-in-config.ts';
import { plain, printError, style } from '@lic/common/src/output/print.ts';
import { encodeBase64url, parseBySchema } from '@lic/core/internal';
import { isLicError, LicError } from '@lic/interfaces';
import type { SignInRequest } from '@lic/protocol/internal';
import { type VerbResult, verbResults } from '@lic/protocol/internal/api';
import { runtime } from '@lic/runtime';
import { sleep } from '@lic/runtime/internal/async';
import { listenForRedirect } from './loopback-redirect.ts';
import { openBrowser } from './open-browser.ts';

/** How long `lic login` waits for the browser. */
const redirectMsMax = 10 * 60_000;
/** RFC 8628, section 3.5. */
const slowDownMs = 5_000;
/** After these errors of a poll the device code is still good. */
const transientCodes: readonly unknown[] = ['BUSY', 'NO_QUORUM', 'PROVIDER_UNREACHABLE'];

/** A sign-in that has succeeded. */
export type SignedIn = Exclude<VerbResult<'signInFinish'>, { readonly wait: string }>;

/** What both flows need. */
export interface LoginFlow {
  /** The public key of the new secret. */
  readonly key: string;
  /** Sends a request to a server, and resolves to its result. */
  readonly ask: (request: SignInRequest) => Promise<unknown>;
}

/** 32 random bytes in base64url. */
export const randomText = (): string => encodeBase64url(runtime.random(32));

/** The authorization code flow with PKCE, through a browser on this machine. */
export async function signInByRedirect(
  { key, ask }: LoginFlow,
  { loginRedirect, open }: { readonly loginRedirect: string; readonly open: boolean },
): Promise<SignedIn> {
  if (!isLoginRedirect(loginRedirect))
    throw new LicError(
      'BAD_MESSAGE',
      'Sign-in was aborted because the redirect URL provided by the server does not point to this machine.',
    );
  const [state, verifier] = [randomText(), randomText()];
  using redirect = await listenForRedirect(loginRedirect, state);
  const { uri } = redirect;
  const challenge = createHash('sha256').update(verifier).digest('base64url');
  const started = await ask({ verb: 'signInStart', key, redirect: { uri, state, challenge } });
  const { href } = new URL(parseBySchema(verbResults.signInStart, started).url);
  printError(`Sign in with a browser on this machine, or use --device:\n${style('cyan', href, process.stderr)}`);
  await using _browser = open ? await openBrowser(href) : undefined;
  const late = new Promise<never>((_, reject) => {
    runtime.setTimer(redirectMsMax, () => reject(notInTime()), { keepAlive: false });
  });
  const query = await Promise.race([redirect.query, late]);
  const result = parseBySchema(
    verbResults.signInFinish,
    await ask({ verb: 'signInFinish', key, flow: { uri, query, verifier } }),
  );
  if ('wait' in result) throw notInTime();
  return result;
}

/** The device flow, through a browser on any machine. */
export async function signInByDevice({ key, ask }: LoginFlow): Promise<SignedIn> {
  const { url, device } = parseBySchema(verbResults.signInStart, await ask({ verb: 'signInStart', key }));
  if (device === undefined)
    throw new LicError('BAD_MESSAGE', 'Sign-in failed: the server did not provide a code to enter on another device.');
  printError(`Open this page on any device:\n${style('cyan', new URL(url).href, process.stderr)}`);
  printError(`The code is ${style('bold', plain(device.userCode), process.stderr)}`);
  const endMs = runtime.monotonic() + device.expiresInMs;
  for (let pauseMs = device.intervalMs; runtime.monotonic() + pauseMs < endMs; ) {
    await sleep(runtime, pauseMs);
    const result = parseBySchema(
      verbResults.signInFinish,
      await ask({ verb: 'signInFinish', key, flow: { ticket: device.ticket } }).catch(slowDownIfTransient),
    );
    if (!('wait' in result)) return result;
    if (result.wait === 'slowDown') pauseMs += slowDownMs;
  }
  throw notInTime();
}

function slowDownIfTransient(error: unknown): VerbResult<'signInFinish'> {
  if (!isLicError(error) || !transientCodes.includes(error.details['reason'] ?? error.code)) throw error;
  printError(`${plain(error.message)} Still waiting.`);
  return { wait: 'slowDown' };
}

const notInTime = (): LicError => new LicError('TIMEOUT', 'Sign-in timed out. Run `lic login` again.');
