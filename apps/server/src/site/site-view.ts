import { siteFiles, siteMembers } from '@lic/common/src/config/site-members.ts';
import { transportsWith } from '@lic/common/src/remote/server-list.ts';
import { surveyTriads } from '@lic/common/src/remote/site-survey.ts';
import type { Runtime } from '@lic/interfaces';
import type { StatusReport } from '@lic/protocol';
import type { Site } from '@lic/protocol/api';

/** How long a survey is reused. Anybody may ask for one, and that must not put load on another vendor's servers. */
export const surveyKeptMs = 5_000;

/** Answers the query `site`, given the server's own report. */
export type SiteView = (ownReport: () => Promise<StatusReport>) => Promise<Site>;

/**
 * The view of the site from the server with the configuration `own`. A changed configuration shows immediately.
 *
 * @param paths Absolute paths of configurations.
 */
export function siteView(
  paths: { readonly first: string; readonly own: string },
  clock: Pick<Runtime, 'monotonic'>,
): SiteView {
  let last: { readonly files: string; readonly site: Promise<Site>; untilMs: number } | undefined;
  // Requests share a listing. If the disk hangs, each would otherwise take a thread that the log needs.
  let listing: ReturnType<typeof siteFiles> | undefined;
  return async (ownReport) => {
    listing ??= siteFiles(paths.first).finally(() => (listing = undefined));
    const files = JSON.stringify(await listing);
    if (last?.files === files && clock.monotonic() < last.untilMs) return last.site;
    const site = siteMembers(paths.first, paths.own)
      .then(async (members) => ({ triads: await surveyTriads(members, transportsWith(), ownReport) }))
      .finally(() => {
        survey.untilMs = clock.monotonic() + surveyKeptMs;
      });
    const survey = { files, site, untilMs: Infinity };
    last = survey;
    return site;
  };
}
