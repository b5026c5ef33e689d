import { hostIn, portIn } from '@lic/common/src/config/address.ts';
import { membersIn } from '@lic/common/src/config/site-members.ts';
import { plain, printError } from '@lic/common/src/output/print.ts';
import { acceptsConnections } from '@lic/common/src/remote/probe.ts';
import { endpointOf } from '@lic/core/internal';
import type { StatusReport } from '@lic/protocol';
import { noticeLine } from '@lic/protocol/internal';
import { addressed } from './own-rank.ts';

/** Says so, and returns false, if the configuration at `path` has other servers than the options of `lic setup`. */
export async function checkListApplied(
  path: string,
  { servers, as }: { readonly servers?: string; readonly as?: string },
): Promise<boolean> {
  const [member] = await membersIn(path, { first: path, isOwn: true });
  const configured = member?.servers.map(({ addresses }) => addresses[0] ?? '') ?? [];
  const list = servers ?? (configured.length === 1 ? as : undefined);
  if (list === undefined) return true;
  const typed = list.split(',').map((entry, at) => addressed(entry, portIn(configured[at] ?? ':1'))[0]?.address ?? '');
  const inForce = configured.map(endpointOf).join();
  if (typed.map(endpointOf).join() === inForce) return true;
  const lines = [
    `Warning: ${servers === undefined ? '--as' : '--servers'} ${list} differs from the configuration and was not applied. Configured servers: ${inForce}.`,
    `If the machines are the same and only their addresses have changed, edit \`servers\` and \`listen\` in ${path} on each machine, and restart the servers.`,
    'To move a server to a different machine, run this command on the new machine. The vendor will then be asked to approve the move.',
  ];
  for (const line of lines) printError(plain(line));
  return false;
}

/**
 * Says so, and returns false, if a server accepts no connections. Such a triad still forms, over the links that this
 * server opens itself.
 *
 * @param others The first address of each other server that should be running.
 */
export async function checkReachable({ noticeDetails }: StatusReport, others: readonly string[]): Promise<boolean> {
  const notices = noticeDetails.filter(({ code }) => code === 'ADDRESS_UNREACHABLE').map(noticeLine);
  // A report does not wait for a port whose packets are dropped.
  const probes = others.map(async (address) =>
    notices.some((line) => line.includes(address)) || (await acceptsConnections(portIn(address), hostIn(address)))
      ? []
      : [`This machine can't connect to ${address}. Open that port in the firewalls.`],
  );
  const lines = [...notices, ...(await Promise.all(probes)).flat()];
  for (const line of lines) printError(plain(`Warning: ${line}`));
  if (lines.length > 0)
    printError('Users may be unable to reach some servers. Fix the problems above, and verify with `lic status`.');
  return lines.length === 0;
}
