// Calls lic-service-host.exe, whose commands packaging/windows/README.md describes.
import { execFile, spawnSync } from 'node:child_process';
import { win32 } from 'node:path';
import { LicError } from '@lic/interfaces';
import type { ServiceState } from '../service-manager.ts';
import type { Security } from './permissions.ts';

export const hostPath = win32.join(win32.dirname(process.execPath), 'lic-service-host.exe');

const inheritOnlyFlag = 0x8;
const everyoneHasFullAccess = 'allow S-1-1-0 1f01ff 0';

/** ERROR_SERVICE_LOGON_FAILED and ERROR_LOGON_TYPE_NOT_GRANTED. A virtual account has no password that could be wrong. */
const logonFailure = /^(1069|1385) /;
const logonHint =
  'Hint: a group policy may deny the service\'s account the right "Log on as a service". Have that right given to NT SERVICE\\ALL SERVICES, and check that "Deny log on as a service" does not apply. Then run `gpupdate /force`, and rerun this command.';

/** Returns the output of a command. If it fails, throws an error that has `failure` and then the host's reason. */
export function callHost(args: readonly string[], failure: string, code = 'USAGE'): string {
  const { status, stdout, stderr, error } = spawnSync(hostPath, args, { encoding: 'utf8', windowsHide: true });
  if (status === 0) return stdout;
  const reason = error?.message ?? stderr.trim().replace(/^(\d+) (.*)$/s, '$2 (Windows error $1)');
  const hint = error === undefined && logonFailure.test(stderr) ? `\n  ${logonHint}` : '';
  throw new LicError(code, `${failure}: ${reason}${hint}`, { cause: error });
}

/** For a running server, which must not block. Undefined if the command fails. */
export function tryHost(args: readonly string[]): Promise<string | undefined> {
  return new Promise<string | undefined>((resolve) => {
    execFile(hostPath, args, { windowsHide: true }, (error, stdout) => resolve(error === null ? stdout : undefined));
  }).catch(() => undefined);
}

export const securityOf = (path: string): Security =>
  parseSecurity(callHost(['security', path], `The permissions of ${path} can't be read`));

export const stateOf = (name: string): ServiceState =>
  parseState(callHost(['query', name], `The service ${name} can't be queried`));

/** Reads the output of `security`. Without an owner in it, the owner is nobody whom lic trusts. */
export function parseSecurity(output: string): Security {
  const entries = output.replace(/^no-dacl$/m, everyoneHasFullAccess).matchAll(/^allow (\S+) (\w+) (\w+)$/gm);
  return {
    isLink: /^link$/m.test(output),
    owner: /^owner (\S+)$/m.exec(output)?.[1] ?? 'unknown',
    grants: [...entries].map(([, sid = '', mask = '', flags = '']) => ({
      sid,
      mask: Number.parseInt(mask, 16),
      isInheritOnly: (Number.parseInt(flags, 16) & inheritOnlyFlag) !== 0,
    })),
  };
}

/** Reads the output of `query`. The host may be in any directory, so that an installation can be moved. */
export function parseState(output: string): ServiceState {
  const [state, commandLine = ''] = output.split('\n');
  if (state === 'absent') return state;
  if (!/^"[^"]*\\lic-service-host\.exe" run /i.test(commandLine)) return 'foreign';
  return state === 'running' || state === 'starting' ? 'running' : 'stopped';
}
