import { hostname } from 'node:os';
import { Questions } from '@lic/common/src/command-line/questions.ts';
import type { Keyboard } from '@lic/common/src/keys/passphrase.ts';
import { printError } from '@lic/common/src/output/print.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import { isLoopback } from '@lic/runtime/internal/addresses';
import { addressesOfHost } from '@lic/server/src/check/address-families.ts';

/** Debian maps a machine's own name to this address, whatever other machines get for it. */
const debianOwnAddress = '127.0.1.1';

/** Whether every machine takes this name for itself, as with `localhost.localdomain`. */
export const isLocalName = (host: string): boolean => /(?:^|\.|^ip6-)localhost[46]?(?:\.|$)/i.test(host);

/**
 * The list of a `lic setup` without `--servers`. A terminal is asked, and a script gets this machine alone.
 *
 * @param check Throws for a list that can't be used.
 * @throws `USAGE` in a script, if the host name would lead users nowhere.
 */
export async function askForServers(
  as: string | undefined,
  check: (list: string) => unknown,
  keyboard: Keyboard = process.stdin,
): Promise<string> {
  const byDefault = as ?? ((await leadsNowhere(hostname())) ? undefined : hostname());
  if (byDefault === undefined && keyboard.isTTY !== true)
    throw usageError(
      `Nothing was registered: the host name ${hostname()} resolves to a loopback address on this machine, so users may be unable to reach the server. Pass --servers with a name or address that other machines can reach.`,
    );
  using questions = new Questions(keyboard);
  if (keyboard.isTTY === true)
    printError(
      "Enter one server, or a triad's three servers in rank order. Changing the machines later requires the vendor's approval.",
    );
  return await questions.ask({
    text: 'Host names that your users connect to, separated by commas',
    option: '--servers LIST',
    given: undefined,
    byDefault,
    isAlwaysAsked: true,
    read: (list) => {
      check(list);
      return list;
    },
  });
}

/** Whether this machine's host name is unfit as the default address of a server. */
export async function leadsNowhere(host: string): Promise<boolean> {
  if (isLocalName(host)) return true;
  const found = await addressesOfHost(host);
  return found.length > 0 && found.every(isLoopback) && !found.includes(debianOwnAddress);
}
