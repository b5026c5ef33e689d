import { plain, print, printError } from '@lic/common/src/output/print.ts';
import { copyStorage } from '@lic/hosting/internal';
import { runtime } from '@lic/runtime';
import { plural } from '@lic/runtime/internal/text';
import { placeAt } from './places.ts';

interface CopyOptions {
  readonly move?: boolean;
  readonly json?: boolean;
}

/** `lic hosting copy SOURCE TARGET`. Exits with 1 if a customer's log is damaged. */
export async function copy(from: string, to: string, { move: isMove = false, json }: CopyOptions): Promise<number> {
  await using source = await placeAt(from);
  await using target = await placeAt(to);
  const copied = await copyStorage(source, target, { runtime, isMove });
  const { customers, damaged, isRestore } = copied;
  const ok = damaged.length === 0;
  if (json === true)
    print(JSON.stringify({ ok, source: source.name, target: target.name, isMoved: isMove, ...copied }));
  else {
    const count = plural(customers, 'customer');
    print(
      plain(`${isMove ? 'Moved' : 'Copied'} ${count} from ${source.name} to ${target.name}, and verified the target.`),
    );
    for (const line of adviceOn(isMove, isRestore)) print(line);
  }
  for (const label of damaged)
    printError(`The log of ${label} is damaged, so only its readable part was copied. See \`lic hosting recover\`.`);
  return ok ? 0 : 1;
}

function* adviceOn(isMove: boolean, isRestore: boolean): Generator<string> {
  if (isMove) {
    yield 'Start the hosting processes on the target now. Clients will keep their seats if you do so before their leases expire.';
    yield 'Seats can no longer be served from the source. Its data, including user names, is kept until you delete it or move the customers back.';
  } else {
    yield 'The copy contains user names, but not the hosting secret.';
    yield 'Never run hosting on both the source and the target at the same time, because every seat could be granted twice.';
  }
  if (isRestore)
    yield 'The target will be treated as a restored backup. When hosting first starts on the target, new checkouts will wait until the longest reclaim timeout has passed, because clients may still be using seats.';
}
