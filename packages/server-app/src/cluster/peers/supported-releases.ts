import { LicError, type PeerId } from '@lic/interfaces';

/**
 * A generation is a run of releases that peers need not tell apart. A release that its successors will require raises
 * `own`, and a release that ends the support for a generation raises `oldest`.
 *
 * - 0: up to 1.0.0
 * - 1: 1.1.0
 * - 2: from 2.0.0 on
 */
export const generations = { own: 2, oldest: 1, oldestRelease: '1.1.0' } as const;

/** What is wrong with a server of an unsupported generation, and what to do. */
export function explainTooOld(server: string): { readonly text: string; readonly advice: string } {
  const { oldestRelease } = generations;
  return {
    text: `${server} runs a release of lic before ${oldestRelease}, which is too old to work with this release.`,
    advice: `Upgrade ${server} to ${oldestRelease} first, or stop all servers and start the new release on all of them.`,
  };
}

/** The error `PEER_TOO_OLD`. */
export function peerTooOld({ id, name }: { readonly id: PeerId; readonly name: string }): LicError {
  const { text, advice } = explainTooOld(name);
  return new LicError('PEER_TOO_OLD', `${text} ${advice}`, { details: { peer: id } });
}
