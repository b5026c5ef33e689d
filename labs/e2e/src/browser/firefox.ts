import { spawnSync } from '@lic/support/children';
import { type Browser, firefox } from 'playwright-core';

const executablePath = spawnSync('which', ['firefox-esr'], { encoding: 'utf8' }).stdout.trim();

/** Part of the names of tests that need Firefox; they are skipped where it is missing. */
export const needsFirefox = executablePath === '' ? ' (needs firefox-esr)' : '';

/** Firefox's settings, by their names in `about:config`. */
type Preferences = Readonly<Record<string, string | number | boolean>>;

/** Playwright already turns off updates and telemetry. Without DNS, no remaining service can find its host. */
const noBackgroundNetworking: Preferences = {
  'network.dns.disabled': true,
  'network.trr.mode': 5,
  'network.proxy.type': 0,
  'network.captive-portal-service.enabled': false,
  'dom.push.connection.enabled': false,
};

/**
 * Starts Debian's Firefox, which connects only to the pages' servers. Their URLs must contain an IP address, because it
 * resolves no names. For dark pages, set `layout.css.prefers-color-scheme.content-override` to 0.
 *
 * Playwright is pinned below 1.65, whose contexts need `emulation.setMediaFeaturesOverride`, which this Firefox lacks.
 */
export function launchFirefox(preferences: Preferences = {}): Promise<Browser> {
  return firefox.launch({
    // This channel drives an unmodified Firefox over WebDriver BiDi. The default needs Playwright's own build.
    channel: 'moz-firefox',
    executablePath,
    firefoxUserPrefs: {
      ...noBackgroundNetworking,
      // Spare content processes only cost CPU time.
      'dom.ipc.processPrelaunch.enabled': false,
      ...preferences,
    },
  });
}
