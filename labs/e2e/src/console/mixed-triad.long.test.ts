import { needsChromium } from '@lic/support/chromium';
import { expect, it } from 'vitest';
import { describePreviousRelease } from '../released/previous-release.ts';
import { today } from '../released/releases.ts';
import { Site } from './site.ts';

const features = [{ name: 'cad', version: '2.0', count: 5 }];
const noPreview = "A server runs an older version, which can't preview this action.";

describePreviousRelease((released) => {
  it.skipIf(needsChromium !== '')(
    `refuses a dialog's dry run, and carries out its action${needsChromium}`,
    async () => {
      await using site = await Site.start(features, ['failback=sticky'], undefined, {}, released().lic);
      const { triad } = site;
      const leader = await triad.healthyLeader();
      const upgraded = (leader % 3) + 1;
      await triad.stopServer(upgraded);
      triad.lic = today.lic;
      triad.startServer(upgraded);
      expect(await triad.healthyLeader()).toBe(leader);
      await site.client('ann').checkout('cad');
      await using tab = await site.open(`${site.urlOf(upgraded)}#/holders`);
      await tab.signIn(await site.addAdministrator('olga', 'admin'));

      async function previewRevocation(): Promise<void> {
        const actions = await site.admin({ verb: 'acts' });
        await tab.button('Revoke cad from ann').click();
        expect(await tab.previewed()).toContain(noPreview);
        expect(await site.admin({ verb: 'acts' })).toEqual(actions);
        await tab.button('Cancel').click();
      }

      // The upgraded standby forwards the request to the older leader.
      await previewRevocation();

      // The page moves to an older server, and asks it directly.
      const moved = tab.page.waitForResponse(
        (response) => response.url().includes('/grants') && !response.url().startsWith(site.urlOf(upgraded)),
      );
      await triad.stopServer(upgraded);
      await moved;
      await previewRevocation();
      await tab.confirm('Revoke cad from ann');
      await tab.button('Revoke cad from ann').waitFor({ state: 'detached' });
    },
  );
});
