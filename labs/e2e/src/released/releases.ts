import { builtRelease } from '@lic/support/build-release';
import { lic } from '@lic/support/lic-process';
import { type Release, releases, upcomingRelease } from '@lic/support/releases';
import * as libraryOfToday from './library.ts';

/** A release that has a sample of stored data. */
export type SampledRelease = Omit<Release, 'commit'>;

/** The oldest first. */
export const sampledReleases: readonly SampledRelease[] = upcomingRelease ? [...releases, upcomingRelease] : releases;

/** The releases from `first` through `last`, by default through the newest. */
export function between(first: string, last?: string): readonly SampledRelease[] {
  const versions = sampledReleases.map(({ version }) => version);
  return sampledReleases.slice(versions.indexOf(first), last === undefined ? undefined : versions.indexOf(last) + 1);
}

/**
 * The releases from `first` on whose samples this run serves. CI has the first and the newest, so that a release does
 * not make it slower, and `npm run test:long` has all.
 */
export function servedSince(first: string): readonly SampledRelease[] {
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
  return { name: release.commit.slice(0, 7), lic: built.lic, library: await import(built.library) };
}
