import assert from 'node:assert/strict';
import type { Concern } from '../../../issuing/concern.ts';
import { isStock, servedBy } from '../model/catalog.ts';
import { isCorrection, type SentFile, type Signed } from './sent-file.ts';

/** An office that always warned would pass the other checks. So each warning needs a cause in the model. */
export function checkCauses(file: SentFile, concerns: readonly Concern[], before: readonly SentFile[]): void {
  const asks = concerns.some(({ kind, features }) => kind === 'ambiguous' && features === undefined);
  assert(asks || file.isAmbiguous !== true, 'The office has guessed what an ambiguous order means');
  for (const concern of concerns) assert(hasCause(concern, file, before), `Needless warning: ${concern.message}`);
}

function hasCause({ kind, features }: Concern, file: SentFile, before: readonly SentFile[]): boolean {
  if (features === undefined) {
    if (kind === 'ambiguous') return file.isAmbiguous === true;
    return kind === 'inUse' ? file.order.rehost !== undefined : isCorrection(file);
  }
  return features.every((name) => {
    const poolsIn = ({ pools }: SentFile) => pools.filter(({ feature }) => feature === servedBy(name));
    const all = [file, ...before].map(poolsIn);
    const isSplit =
      all.some(({ length }) => length > 1) || new Set(all.flat().map(({ seats }) => seats[0]?.terms.name)).size > 1;
    if (kind === 'inUse') return isSplit || isCorrection(file);
    if (kind === 'loss') return isCorrection(file) || (isSplit && (file.order.update ?? file.order.merge) === true);
    return poolsIn(file).some(
      ({ key, seats }) =>
        new Set(seats.map(({ terms, maintainedUntil }) => `${terms.vendorData} ${maintainedUntil}`)).size > 1 ||
        (isStock(key) &&
          file.grants.some((one) => one.key === key && seats.some(({ version }) => version < one.version))),
    );
  });
}

/** Whether a rehost replaces the second or third server of a license that has not ended. */
export function leavesSecondTriad(before: SentFile, file: SentFile, running: readonly Signed[]): boolean {
  const replacedBy = ({ licenses }: SentFile, { license }: Signed): number =>
    license.servers.filter(({ key }) => !licenses[0]?.license.servers.some((server) => server.key === key)).length;
  return running.some((old) => replacedBy(file, old) > Math.max(1, replacedBy(before, old)));
}
