import { readServerConfig } from '@lic/common/src/config/server-config.ts';
import { plain, print } from '@lic/common/src/output/print.ts';
import { LicError } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { requestReread } from '../../daemon/reread-requests.ts';

/** `lic serve --reread`: has the effect of SIGHUP on the server of a configuration, and shows the result. */
export async function reread(options: { readonly config: string; readonly json?: boolean }): Promise<number> {
  const outcome = await requestReread((await readServerConfig(options.config)).data, runtime);
  if (!outcome.ok) throw new LicError(outcome.code, `The configuration was not reloaded. ${outcome.message}`);
  if (options.json === true) print(JSON.stringify(outcome));
  else {
    print('The server reloaded its configuration.');
    if (outcome.needRestart.length > 0)
      print(`These changes require a restart: ${plain(outcome.needRestart.join(', '))}`);
  }
  return 0;
}
