import { builtRelease } from '@lic/support/build-release';
import { lic } from '@lic/support/lic-process';
import { type Release, releases } from '@lic/support/releases';
import * as libraryOfToday from './library.ts';

export { type Release, releases };

/** The name of a release in tests and samples. */
export const nameOf = ({ commit }: Release): string => commit.slice(0, 7);

/** The releases from `first` through `last`, by default through the newest. */
export function between(first: string, last?: string): readonly Release[] {
  const versions = releases.map(({ version }) => version);
  return releases.slice(versions.indexOf(first), last === undefined ? undefined : versions.indexOf(last) + 1);
}

/**
 * The releases from `first` on whose samples this run serves. CI has the first and the newest, so that a release does
 * not make it slower, and `npm run test:long` has all.
 */
export function servedSince(first: string): readonly Release[] {
  const all = between(first);
  return all.filter((release) => process.env.LIC_LONG === '1' || release === all[0] || release === all.at(-1));
}

/** Command, servers and client of one version. */
export interface Version {
  readonly name: string;
  /** The path of its `lic`. */
  readonly lic: string;
  readonly library: typeof libraryOfToday;
}

/** The version in the working tree. */
export const today: Version = { name: 'today', lic, library: libraryOfToday };

/** A release as it was, built from the git history at its first use. */
export async function versionOf(release: Release): Promise<Version> {
  const built = await builtRelease(release.commit);
  return { name: nameOf(release), lic: built.lic, library: await import(built.library) };
}
