import { portIn } from '@lic/common/src/config/address.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import { endpointOf } from '@lic/core/internal';
import { addressed } from './own-rank.ts';

/**
 * The addresses with which a configured server registers for a new sale, if `--servers` names others than its
 * configuration. An entry without a port gets that of the configuration. Pure.
 *
 * @throws `USAGE` if a server that stays would change its rank, because configurations find servers by their ranks' names.
 */
export function changedList(list: string | undefined, configured: readonly string[]): string[] | undefined {
  const [first] = configured;
  if (list === undefined || first === undefined) return undefined;
  const typed = list
    .split(',')
    .flatMap((entry, at) => addressed(entry, portIn(configured[at] ?? first)))
    .map(({ address }) => address);
  if (typed.length !== configured.length) return typed;

  const before = configured.map(endpointOf);
  const wanted = typed.map(endpointOf);
  const added = wanted.filter((one) => !before.includes(one));
  if (added.length === 0) return undefined;
  const byRank = before.map((one) => (wanted.includes(one) ? one : (added.shift() ?? one)));
  if (byRank.join() === wanted.join()) return typed;
  throw usageError(
    `Nothing was registered, because the servers that stay must keep their positions in the list. Run the command on all machines with --servers ${byRank.join()}`,
  );
}
