import { existsSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { writePublicCopy } from '@lic/common/src/config/private-config.ts';
import { readServerConfig } from '@lic/common/src/config/server-config.ts';
import { fileKinds } from '@lic/common/src/files/file-kinds.ts';
import { readText } from '@lic/common/src/files/read-file.ts';
import { plain, print } from '@lic/common/src/output/print.ts';
import { services } from '@lic/common/src/system/services/this-system.ts';
import { quoted } from '@lic/common/src/system/shell-words.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import { checkFirewall } from '@lic/server/src/check/check-firewall.ts';
import { printFindings } from '@lic/server/src/check/finding.ts';
import { startService } from '@lic/server/src/site/start-command.ts';

/** Options of `lic service install` and `lic service uninstall`. */
export interface ServiceOptions {
  readonly config?: string;
  readonly json?: boolean;
}

/** `lic service install`: installs or repairs the service of a configuration, and starts it unless it is running. */
export async function installService(options: ServiceOptions): Promise<number> {
  const { path, name } = chosenService(options, 'enable');
  const before = services.state(path);
  // This throws the steps of a migration. They come first, since a wrapper's configuration has another name.
  if (before === 'foreign') services.prepare(path);
  if (!existsSync(path))
    throw usageError(
      `${path} does not exist. If the configuration in that directory has another name, rename it. Otherwise create it with \`lic setup\` or \`lic init -c ${quoted(path)}\`.`,
    );
  const config = await readServerConfig(path);
  // Anybody may have put something at the copy's path until the directory is protected.
  for (const secret of [config.identity, config.data]) services.assertPrivate(path, secret);
  services.prepare(path);
  await writePublicCopy(path, await readText(path, fileKinds.configuration));
  startService(path, config);
  const findings = await checkFirewall(config.listen);
  if (options.json === true) {
    const wasRunning = before === 'running';
    print(JSON.stringify({ ok: true, service: name, config: path, wasRunning, changed: !wasRunning, findings }));
    return 0;
  }
  printFindings(findings);
  print(`The service ${name} ${before === 'running' ? 'was already' : 'is'} running, and starts at boot.`);
  print(plain(`To see its log, run: ${services.commands.showLog(name)}`));
  return 0;
}

/** `lic service uninstall`: stops and removes a service, if it is installed. */
export async function uninstallService(options: ServiceOptions): Promise<number> {
  const { path, name } = chosenService(options, 'disable');
  const wasInstalled = services.state(path) !== 'absent';
  services.uninstall(path);
  if (options.json === true)
    print(JSON.stringify({ ok: true, service: name, config: path, wasInstalled, changed: wasInstalled }));
  else if (wasInstalled) print(plain(`Removed the service ${name}. Its keys and data remain in ${dirname(path)}.`));
  else print(`The service ${name} is not installed.`);
  return 0;
}

/** Throws unless this process can change that service. `instead` is the command for a service that a package has. */
function chosenService({ config = services.firstConfig }: ServiceOptions, instead: 'enable' | 'disable') {
  const path = resolve(config);
  const name = services.standardService(path)?.name;
  if (!services.isSelfInstalled)
    throw usageError(
      `lic service is for Windows. On Linux, the Debian package and the RPM install the service. With either, run: ${services.commands[instead](name ?? 'lic')}`,
    );
  if (!services.isAvailable)
    throw usageError('A service needs lic.exe and lic-service-host.exe from a release, both in the same directory.');
  if (name === undefined)
    throw usageError(
      `A service can't use ${path}. Its configuration must be ${services.firstConfig}, or ${join(dirname(services.firstConfig), 'NAME', 'config.yaml')} for a further vendor. Stop the server, and copy the configuration there with its license, identity key and data.`,
    );
  if (!services.isPrivileged())
    throw usageError(`Only ${services.words.administrator} can change services. ${services.words.elevate}.`);
  return { path, name };
}
