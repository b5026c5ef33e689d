import { plain, print, printError } from '@lic/common/src/output/print.ts';
import { LicError } from '@lic/interfaces';
import { type CopiedOffice, copyOffice, OfficeDirectory } from '@lic/vendor';
import type { OfficeStore } from '@lic/vendor/store';
import { openStore } from './open-office.ts';
import { assertNotService } from './staff-api.ts';

/** Options of `lic office copy`. */
export interface CopyCommandOptions {
  readonly move?: boolean;
  readonly json?: boolean;
}

/** `lic office copy SOURCE TARGET`. */
export async function copy(from: string, to: string, { move = false, json }: CopyCommandOptions): Promise<number> {
  await using source = await storeAt(from, 'source');
  await using target = await storeAt(to, 'target');
  const copied = await copyOffice(source, target, { move });
  const warnings = await target.warnings();
  if (json === true) {
    print(JSON.stringify({ source: source.name, target: target.name, isMoved: move, ...copied, warnings }));
    return 0;
  }
  const counts = `customers: ${copied.customers}, journal lines: ${copied.lines}, documents: ${copied.documents}`;
  print(plain(`${move ? 'Moved' : 'Copied'} the office from ${source.name} to ${target.name} (${counts}).`));
  for (const line of adviceOn(copied, source, move)) print(plain(line));
  for (const warning of [...copied.notes, ...warnings]) printError(plain(`Warning: ${warning}`));
  return 0;
}

function storeAt(place: string, role: string): Promise<OfficeStore> {
  assertNotService(place, 'copy');
  if (place.trim() === '')
    throw new LicError('USAGE', `The ${role} must be a directory, or a URL that begins with postgres://.`);
  return openStore(place);
}

function* adviceOn({ hasSecret, isRestore }: CopiedOffice, source: OfficeStore, isMoved: boolean): Generator<string> {
  const secret = source.secretPath ?? 'FILE';
  yield hasSecret
    ? `The copy contains neither the vendor's key nor the office's secret. When you use the copy, specify the secret with --secret ${secret}.`
    : "The copy does not contain the vendor's key. The office secret has not been created yet. When you use the copy, pass --secret FILE to choose where it will be stored.";
  yield isRestore
    ? "The copy is treated as a restored backup. As a precaution, existing customers can't activate new machines until you run `lic office approve`, and the copy does not accept existing staff tokens."
    : `The copy is not treated as a restored backup${isMoved ? '' : ', because the office has no license keys or staff accounts'}.`;
  if (!isMoved)
    yield 'The source office is still open. Never serve the source office and the copy at the same time, because every activation slot could be used twice.';
  else
    yield 'The source office is permanently closed; its data is kept for inspection. Reconfigure your services to use the target office, and restart them.';
  if (isMoved && source instanceof OfficeDirectory)
    yield 'If the source office is in a Git repository, commit and push journal.jsonl so that other clones also treat the office as closed.';
}
