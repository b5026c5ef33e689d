import { copyStorage } from '@lic/hosting/internal';
import { runtime } from '@lic/runtime';
import { plain, print, printError } from '../../output/print.ts';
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
    const count = `${customers} ${customers === 1 ? 'customer' : 'customers'}`;
    print(
      plain(`${isMove ? 'Moved' : 'Copied'} ${count} from ${source.name} to ${target.name}, and verified the target.`),
    );
    for (const line of adviceOn(isMove, isRestore)) print(line);
  }
  for (const label of damaged)
    printError(`The log of ${label} is damaged, and the copy has only its readable part. See lic hosting recover.`);
  return ok ? 0 : 1;
}

function* adviceOn(isMove: boolean, isRestore: boolean): Generator<string> {
  if (isMove) {
    yield 'Start the processes on the target now. Holders keep their seats if that happens within their lease.';
    yield 'The source is retired. It keeps its data, with user names, until you remove it or move back onto it.';
  } else {
    yield 'The copy contains user names, and not the hosting secret.';
    yield 'Never serve both places: each would grant all seats.';
  }
  if (isRestore)
    yield 'The target counts as restored: new checkouts open one longest hold after its first process starts.';
}
