import { plain, print, style } from '@lic/common/src/output/print.ts';
import type { AdminOptions } from '@lic/common/src/remote/admin.ts';
import { hostedSeatsOf, resolveAccess, resolveServers } from '@lic/common/src/remote/server-list.ts';
import { untilInterrupted } from '@lic/common/src/system/interrupted.ts';
import { productVersion } from '@lic/common/src/system/product-version.ts';
import { consoleFiles } from '@lic/console';
import { httpApi } from '@lic/http-api';
import { TriadLink } from '../admin/triad-link.ts';
import { serveLocally } from './local-console.ts';
import { openBrowser } from './open-browser.ts';

/** Options of `lic console`. */
export interface ConsoleOptions extends AdminOptions {
  readonly port?: number;
  readonly open: boolean;
}

/** `lic console`: serves the console on this machine until it is interrupted. */
export async function openConsole(options: ConsoleOptions): Promise<number> {
  const locate = async () => ({ servers: await resolveServers(options), access: await resolveAccess(options) });
  const hosted = await hostedSeatsOf(options);
  const { servers, access } = await locate();
  using triad = new TriadLink(
    servers,
    access,
    hosted && { relocate: () => hosted.refreshRoute().then(locate), pause: hosted.pause },
  );
  await using local = await serveLocally(
    httpApi({ version: productVersion, assets: consoleFiles }),
    triad,
    options.port ?? 0,
  );
  using interrupted = untilInterrupted();
  await using _browser = options.open ? await openBrowser(local.url) : undefined;
  const { name, role } = local.caller;
  if (options.json === true) print(JSON.stringify({ url: local.url, name, role }));
  else {
    print(`Console: ${style('cyan', local.url)}`);
    print(
      name === null
        ? 'The console shows only public data. To see more, run `lic login`, or use --token-file or LIC_ADMIN_TOKEN.'
        : `Anyone on this machine who has this URL can act as ${plain(name)} (${role}).`,
    );
    print(style('dim', 'Press Ctrl-C to stop.'));
  }
  await interrupted.first;
  return 0;
}
