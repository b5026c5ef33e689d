import { Questions } from '@lic/common/src/command-line/questions.ts';
import { print } from '@lic/common/src/output/print.ts';
import { typedCommand } from '@lic/common/src/system/own-command.ts';
import { openingDelayNote, startCommand } from '@lic/server/src/site/start-command.ts';
import { type DraftOptions, draftConfig } from '../configure/draft-config.ts';
import { checkAndWrite } from '../configure/write-server.ts';

/** `lic init`: writes the configuration of a server. Exit code 2: a check has failed, and nothing was written. */
export async function init(options: DraftOptions & { readonly json?: boolean }): Promise<number> {
  using questions = new Questions(process.stdin);
  const { config, json = false } = options;
  const { name, servers, yaml, licenseText, vendorKey, isRepeat } = await draftConfig(options, questions);
  const written = await checkAndWrite({ config, yaml, licenseText, isRepeat }, options);
  if (written === undefined) return 2;
  const { license, findings, changed } = written;

  const next = startCommand(config);
  if (json) print(JSON.stringify({ ok: true, server: name, config, license, next, findings, changed }));
  else if (!changed)
    print(`${config} already configures ${name}. Nothing has changed. To start the server, run:\n\n  ${next}`);
  else {
    print(`\nWrote ${config} and ${license}. Start ${name} with:\n\n  ${next}\n\n${openingDelayNote}`);
    print(servers.length > 1 ? 'Do the same on the other servers. Then, from any machine:' : 'Then, from any machine:');
    const list = servers.map(({ addresses }) => addresses[0]).join(',');
    // An RSA key is too long for a command line.
    const key = vendorKey.startsWith('ed25519:') && !vendorKey.includes('\n') ? vendorKey : 'vendor.pub';
    print(`\n  ${typedCommand()} status --servers ${list} --vendor-key ${key}`);
  }
  return 0;
}
